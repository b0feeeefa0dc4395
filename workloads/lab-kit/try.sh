#!/bin/sh
#
# try.sh FLAG...: succeeds if a node starts in the simulator, and answers init. The flags of `eddy sim` name its program.
# It gets no other request, so a skeleton passes.

exec "$EDDY" sim -q -w echo --node-count 1 --rate 0 --time-limit 1 "$@"
