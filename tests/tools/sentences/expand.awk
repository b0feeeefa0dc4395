# Reads the output of list.awk, and prints the pattern in the variable PATTERN as an extended regular expression, with
# each reference replaced by its sentence. If SYNTAX is -F, the pattern is a text. tests/README.md describes references.

function escaped(text) {
	gsub(/[][\\.*+?(){}|^$]/, "\\\\&", text)
	return text
}

function refuse(why) {
	print "In " ENVIRON["PATTERN"] ": " why >"/dev/stderr"
	exit 2
}

# Sets given[FACT] from " FACT=VALUE FACT=VALUE". A value lasts until the next fact of the sentence.
function read_facts(name, rest, known,    fact, value) {
	split("", given)
	while (match(rest, / [a-z-]+=/)) {
		value = value substr(rest, 1, RSTART - 1)
		if (index(known " ", substr(rest, RSTART, RLENGTH - 1) " ")) {
			if (fact == "" && value != "")
				break
			given[fact] = value
			fact = substr(rest, RSTART + 1, RLENGTH - 2)
			value = ""
		} else {
			value = value substr(rest, RSTART, RLENGTH)
		}
		rest = substr(rest, RSTART + RLENGTH)
	}
	given[fact] = value rest
	if (given[""] != "")
		refuse(name " has only these facts:" known)
}

# eddy capitalises some sentences. It takes a title from the first sentence of a meaning, and may add to its brackets.
function expanded(reference,    name, text, count, parts, facts, first, regex, i, value) {
	name = reference
	sub(/ .*/, "", name)
	if (found[name] != 1)
		refuse(found[name] + 0 " sentences have the name " name)
	read_facts(name, substr(reference, length(name) + 1), facts_of[name])
	split(facts_of[name], facts, " ")
	text = text_of[name]
	sub(name ~ /\// ? "\\)?\\.( .*)?$" : "\\.$", "", text)
	gsub(/%%/, "\001", text)
	count = split(text, parts, "%")
	first = substr(text, 1, 1)
	regex = first ~ /[A-Za-z]/ ? "[" toupper(first) tolower(first) "]" escaped(substr(parts[1], 2)) : escaped(parts[1])
	for (i = 2; i <= count; i++) {
		value = (i - 1) in facts && facts[i - 1] in given ? given[facts[i - 1]] : ".*"
		gsub(/\\\.\\\.\\\.|\.\.\./, ".*", value)
		# A sentence that continues another text may also begin a line.
		if (i == 2 && value == ".*" && text ~ /^% [A-Z]/)
			regex = regex value escaped(substr(parts[i], 2))
		else
			regex = regex value escaped(parts[i])
	}
	gsub(/\001/, "%", regex)
	return regex
}

BEGIN { FS = "\t" }

{
	name = $2
	sub(/ .*/, "", name)
	found[name]++
	facts_of[name] = substr($2, length(name) + 1)
	text_of[name] = $3
}

END {
	pattern = ENVIRON["SYNTAX"] == "-F" ? escaped(ENVIRON["PATTERN"]) : ENVIRON["PATTERN"]
	while (match(pattern, /<<[a-z]([^<>]|<[^<]|>[^>])*>>/)) { # the innermost reference comes first
		before = substr(pattern, 1, RSTART - 1)
		after = substr(pattern, RSTART + RLENGTH)
		pattern = before expanded(substr(pattern, RSTART + 2, RLENGTH - 4)) after
	}
	print pattern
}
