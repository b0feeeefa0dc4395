# shellcheck shell=sh disable=SC2034 # variables for the scripts that read this file
#
# The paths under the prefix of an installation that both install.sh and uninstall.sh need.

# These folders have nothing but eddy's files, so they are replaced and removed as a whole.
own_folders='lib/eddy include/eddy share/eddy'

bash_completion=share/bash-completion/completions/eddy
zsh_completion=share/zsh/site-functions/_eddy
pkg_config_file=lib/pkgconfig/eddy-node.pc
checked_pkg_config_file=lib/pkgconfig/eddy-node-checked.pc

# page_path docs/man/PAGE: prints where a manual page is installed. Its suffix is its section.
page_path() { echo "share/man/man${1##*.}/${1##*/}"; }
