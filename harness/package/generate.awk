# Reads what describe.sh has asked of eddy, and writes what is `wanted`: the completion for bash or zsh, or a page
# in mdoc or Markdown with its lists of flags.

$1 == "@command" { commands[++command_count] = command = $2; next }
$1 == "@values" { flag = $2; sub(/^[^ ]* [^ ]* /, ""); values[command, flag] = $0; next }

# The help of a flag goes on in lines that are indented deeply.
in_flag && sub(/^                +/, "") {
	help[command, row] = help[command, row] (help[command, row] != "" ? " " : "") $0
	next
}
{ in_flag = 0 }

# "eddy sim ...  what it does", or in the help of a command "eddy lab start ..."
sub(/^([a-z]+:)? +eddy /, "") {
	if (command == "" && !($1 in summary)) {
		name = $1
		sub(/.*  /, "")
		summary[name] = $0
	} else if ($1 == command && ($2 == "NODE" || $2 == "[NAME]"))
		takes_name[command] = 1
	else if ($1 == command && $2 ~ /^[a-z]+$/)
		subcommands[command] = subcommands[command] " " $2
	next
}

# "  -w, --workload NAME   help", or two flags: "  --workload W, --node NAME   help"
/^ +--?[a-z]/ {
	row = ++rows[command]
	first = flags[command] + 1
	sub(/^ +/, "")
	do {
		match($0, /^-[a-z0-9-]+( [A-Z][A-Z.|]*(\[[=,][A-Za-z]+\])?| [a-z]+\|[a-z|]+)?/)
		split(substr($0, 1, RLENGTH), parts, " ")
		$0 = substr($0, RLENGTH + 1)
		i = ++flags[command]
		names[command, i] = long[command, i] = parts[1]
		metavars[command, i] = parts[2]
		row_of[command, i] = row
	} while (sub(/^, /, ""))
	if (names[command, first] ~ /^-.$/) {
		long[command, first] = names[command, i]
		metavars[command, first] = metavars[command, i]
	}
	sub(/^ +/, "")
	help[command, row] = $0
	in_flag = 1
}

# The words that a flag takes.
function choices(c, i,    words) {
	words = metavars[c, i]
	return words ~ /^[a-z]/ && gsub(/\|/, " ", words) ? words : words == "HOSTNAME" ? "" : values[c, long[c, i]]
}

# The words that may follow a command: its subcommands, or the names of nodes and workloads.
function first_words(c) {
	return (c in takes_name) ? values[c, "--node"] " " values[c, "--workload"] : subcommands[c]
}

# Workloads may be folders, too.
function takes_file(c, i) {
	return metavars[c, i] ~ /^(FILE|DIR|PATH|PROGRAM|LAB)$/ || (long[c, i] == "--workload" && c != "cases")
}

# Notes that a row of a command's help is being listed. Returns false if it was already listed for `other`.
function is_new(c, row, head, other) {
	listed[c, head, help[c, row]] = 1
	return !((other, head, help[c, row]) in listed)
}

# ---- bash: eddy.bash follows ---------------------------------------------------

function bash(    k, c, i, all, list) {
	print "# Completion of eddy for bash, made from its table of flags.\n\n_eddy_words() {\n\tcase $1 in"
	for (k = 1; k <= command_count; k++) {
		all = all (c = commands[k]) " "
		list = "--help --help-all"
		for (i = 1; i <= flags[c]; i++) {
			if (names[c, i] !~ /^--help/)
				list = list " " names[c, i]
			if (metavars[c, i] != "")
				printf "\t'%s %s') echo '%s' ;;\n", c, names[c, i], choices(c, i)
		}
		printf "\t'flags of %s') echo '%s' ;;\n", c, list
		printf "\t'words of %s') echo '%s' ;;\n", c, first_words(c)
	}
	printf "\tcommands) echo '%s--help --version' ;;\n\t*) return 1 ;;\n\tesac\n}\n\n", all
}

# ---- zsh -----------------------------------------------------------------------

function zsh_text(text) {
	gsub(/\[|\]|:|\\/, "\\\\&", text)
	gsub(/'/, "'\"'\"'", text)
	return text
}

function zsh_value(c, i,    words) {
	if (metavars[c, i] == "")
		return ""
	if ((words = choices(c, i)) == "")
		return ":" metavars[c, i] ":" (takes_file(c, i) ? "_files" : " ")
	return ":" metavars[c, i] ":{compset -P \"*,\"; compadd " zsh_text(words) (takes_file(c, i) ? " || _files" : "") "}"
}

function zsh(    k, c, i) {
	print "#compdef eddy\n# Completion of eddy for zsh, made from its table of flags.\n\nlocal -a all=("
	for (k = 1; k <= command_count; k++)
		printf "\t'%s:%s'\n", commands[k], zsh_text(summary[commands[k]])
	print ")\n((CURRENT > 2)) || { _describe command all; return }\nshift words\n((CURRENT--))\ncase $words[1] in"
	for (k = 1; k <= command_count; k++) {
		print (c = commands[k]) ") _arguments -S : \\"
		for (i = 1; i <= flags[c]; i++)
			printf "\t'%s%s[%s]%s' \\\n", names[c, i], (metavars[c, i] != "" ? "=" : ""),
			    zsh_text(help[c, row_of[c, i]]), zsh_value(c, i)
		if (c in takes_name)
			printf "\t'1:name:{compadd %s || _files}' \\\n", zsh_text(first_words(c))
		else if (subcommands[c] != "")
			printf "\t'1:command:(%s)' \\\n", subcommands[c]
		print "\t'*:file:_files' ;;"
	}
	print "esac"
}

# ---- mdoc ----------------------------------------------------------------------

function sentence(text,    words, count, i, line) {
	gsub(/\[/, "(default: ", text)
	gsub(/\]/, ")", text)
	gsub(/`/, "\"", text)
	count = split(toupper(substr(text, 1, 1)) substr(text, 2) ".", words, " ")
	# A line may end at a plain hyphen, which would cut a flag in two.
	for (i = 1; i <= count; i++)
		if (words[i] ~ /--/)
			gsub(/-/, "\\-", words[i])
	line = "\\&" words[1]
	# In mdoc, each sentence begins on a new line.
	for (i = 2; i <= count; i++)
		if (length(line words[i]) > 76 || line ~ /\.$/ && words[i] ~ /^[A-Z]/) {
			print line
			line = "\\&" words[i]
		} else
			line = line " " words[i]
	print line
}

# Lists the flags of a command, but for those that were listed for `other`.
function mdoc_flags(c, other,    row, i, head) {
	if (rows[c] == 0)
		return
	print ".Bl -tag -width Ds"
	for (row = 1; row <= rows[c]; row++) {
		head = ""
		for (i = 1; i <= flags[c]; i++)
			if (row_of[c, i] == row)
				head = head (head != "" ? " ," : "") " Fl " substr(names[c, i], 2) \
				    (metavars[c, i] != "" ? " Ar " metavars[c, i] : "")
		if (!is_new(c, row, head, other))
			continue
		print ".It" head
		sentence(help[c, row])
	}
	print ".El"
}

# Copies a page. A comment "flags of COMMAND [but OTHER]" becomes their list.
function mdoc(page) {
	while ((getline <page) > 0)
		if ($2 == "flags" && $1 == ".\\\"")
			mdoc_flags($4, $6)
		else
			print
}

# ---- Markdown ------------------------------------------------------------------

function markdown_flags(c, other,    row, i, head, text) {
	for (row = 1; row <= rows[c]; row++) {
		head = ""
		for (i = 1; i <= flags[c]; i++)
			if (row_of[c, i] == row)
				head = head (head != "" ? ", " : "") "`" names[c, i] \
				    (metavars[c, i] != "" && names[c, i] == long[c, i] ? " " metavars[c, i] : "") "`"
		text = help[c, row]
		gsub(/</, "\\&lt;", text)
		if (is_new(c, row, head, other))
			print "- " head ": " text
	}
}

# Copies a page. The lines from a comment "flags of COMMAND [but OTHER]" to the next empty line become their list.
function markdown(page,    in_list) {
	while ((getline <page) > 0) {
		if (NF == 0)
			in_list = 0
		if (!in_list)
			print
		if ($1 == "<!--" && $2 == "flags") {
			markdown_flags($4, $6)
			in_list = 1
		}
	}
}

END {
	if (wanted == "bash")
		bash()
	else if (wanted == "zsh")
		zsh()
	else if (wanted ~ /\.md$/)
		markdown(wanted)
	else
		mdoc(wanted)
}
