# Prints the sentences of findings in C files, as lines "FILE <tab> NAME FACT... <tab> TEXT". In the text "%" stands for
# a fact. A string of several words is such a sentence if it
#
#	- has a name from SENTENCE() (harness/value/sentence.h),
#	- is in a table of `struct meaning`. Its name is then FOLDER/KEY, or FOLDER/KEY-promise, or
#	- is in one of the files or statements below. Its name is then "-".

BEGIN {
	files = "/(finding[a-z_]*|(glomers_|outside_|report_)?explain|figures|survivors_errors|maelstrom_report)\\.c$"
	statements = "(finding_printf|named_error_tell|review_title|review_witness|REPORT|check_overlooked|ranks_witness)\\(|struct error_kind .* = "
}

function flush(    count, words) {
	if (!is_open)
		return
	is_open = 0
	if (takes_name) {
		name = text
		takes_name = 0
	} else if (table != "" && key == "" && name == "") {
		key = text
	} else {
		if (table != "" && name == "")
			name = folder "/" key (table ~ /promises/ ? "-promise" : "")
		gsub(/\\n/, " ", text)
		gsub(/\\"/, "\"", text)
		gsub(/%%/, "\001", text)
		gsub(/(%[-+0-9.*]*[hlzj]*[a-zA-Z])+/, "%", text)
		gsub(/\001/, "%%", text)
		count = split(text, words, /[A-Za-z]+/) - 1
		if (name != "" || (count > 1 && text ~ / / && (in_statement || file ~ files)))
			print file "\t" (name != "" ? name : "-") "\t" text
		name = key = ""
	}
}

FNR == 1 {
	file = folder = FILENAME
	sub(/\/[^\/]*$/, "", folder)
	sub(/.*\//, "", folder)
}

/^#include/ { next }
/struct meaning .*\[\] = / { table = $0 }
$0 ~ statements { in_statement = 1 }

{
	for (line = $0; line != ""; line = substr(line, size + 1)) {
		if (in_comment) {
			in_comment = !index(line, "*/")
			size = in_comment ? length(line) : index(line, "*/") + 1
		} else if (match(line, /^([ \t]+|\\$)/)) {
			size = RLENGTH
		} else if (line ~ /^\/\*/) {
			in_comment = 1
			size = 2
		} else if (match(line, /^("([^"\\]|\\.)*"|PRI[a-z][0-9A-Z]+)/)) {
			size = RLENGTH
			text = (is_open ? text : "") (line ~ /^"/ ? substr(line, 2, size - 2) : "d")
			is_open = 1
		} else {
			match(line, /^('([^'\\]|\\.)+'|[A-Za-z0-9_]+|.)/)
			size = RLENGTH
			flush()
			takes_name = takes_name || line ~ /^SENTENCE\(/
			if (table != "" && key == "" && line ~ /^[A-Z_]+,/)
				key = substr(line, 1, size)
			if (line ~ /^}/)
				key = ""
			if (line ~ /^;/) {
				in_statement = 0
				table = key = ""
			}
		}
	}
}
