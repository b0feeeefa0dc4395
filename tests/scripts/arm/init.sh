#!/bin/sh
#
# The first process of the system that tests/scripts/arm/traced.sh boots. BusyBox stands in for the commands that it
# lacks.

export PATH=/usr/bin:/bin:/busybox HOME=/tmp
mkdir /busybox && /bin/busybox --install -s /busybox
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t devtmpfs dev /dev
/eddy/tests/scripts/arm/inside.sh
poweroff -f
