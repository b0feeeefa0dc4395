#!/bin/bash
#
# Gradescope runs this as root, when it builds the image of the autograder on Ubuntu.

set -eu
languages='python c go javascript' # those that your students may use

export DEBIAN_FRONTEND=noninteractive
apt-get update
apt-get install -y --no-install-recommends libarchive-tools util-linux python3 nodejs golang-go \
	gcc libc6-dev libjansson-dev libbsd-dev zlib1g-dev

# Nodes run as other users, who need the compiler's scripts and libraries.
tar -xzf /autograder/source/eddy-handout.tar.gz -C /opt --no-same-owner
chmod -R a+rX,go-w /opt/eddy-handout

# A class of skeletons must get its marks. So a language that does not work here stops the build of the image.
eddy=/opt/eddy-handout/bin/eddy
lab=$(cat /autograder/source/lab)
trial=$(mktemp -d)
trap 'rm -rf "$trial"' EXIT
mkdir "$trial/class"
for language in $languages; do
	$eddy lab start "$lab" --lang "$language" --out "$trial/class/$language" >/dev/null
done
$eddy lab grade "$trial/class" --lab "$lab" --confine user --out "$trial/marks" || {
	echo 'setup.sh: a skeleton got no mark. Fix the cause above, or take its language out of this script.' >&2
	exit 1
}
