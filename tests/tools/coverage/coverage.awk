# Reads what `gcov --stdout` prints. Lists the lines that never ran, and then a table with a row for each folder of
# common/ and nodes/, and each program. Files of which nothing ran are only named, below the table.
#
# Swarms send no malformed input, so its refusals are counted apart. They are known by their text alone. A refusal is a
# stretch of at most REFUSAL_LINES lines that never ran, if it or the `if` in front of it matches REFUSAL. This misses
# checks that are spelt otherwise, which then count as lines that never ran.

BEGIN {
	FS = ":"
	REFUSAL = "unpack|ERROR_MALFORMED_REQUEST|ERROR_NOT_SUPPORTED|REPLICATION_INVALID|node_fail"
	REFUSAL_LINES = 3
}

$2 + 0 == 0 {
	if ($3 == "Source") {
		file = $4
		sub(/^\.\//, "", file)
		if (!(file in last) && file ~ /^(nodes|common)\/.*\.c$/)
			files[++file_count] = file
		last[file] += 0
	}
	next
}

{
	line = $2 + 0
	last[file] = line
	text[file, line] = substr($0, length($1) + length($2) + 3)
	if ($1 ~ /[0-9]/) {
		state[file, line] = "ran"
		used[file] = 1
	} else if ($1 ~ /#/) {
		state[file, line] = "never"
	}
}

# A file of which no line ran is no part of its folder's row: no node uses it, or NODES has left those out.
function part_of(path, words) {
	if (!(path in used))
		return path
	split(path, words, "/")
	return words[1] "/" words[2]
}

# Returns the text of the `if` that ends just before a line, or nothing.
function condition(path, at, all) {
	while (--at > 0 && text[path, at] !~ /(;|^[{}]|^)$/) {
		all = text[path, at] all
		if (text[path, at] ~ /if \(/)
			return all
	}
	return ""
}

# Counts and lists the stretch that begins at a line, up to the next one that ran or the end of the function. Returns
# the line behind it.
function stretch(path, first, at, count, all, listing) {
	for (at = first; at <= last[path] && state[path, at] != "ran"; at++) {
		if (at > first && text[path, at - 1] == "}")
			break
		if (state[path, at] != "never")
			continue
		count++
		all = all text[path, at]
		listing = listing sprintf("%s:%d:%s\n", path, at, text[path, at])
	}
	if (count <= REFUSAL_LINES && (condition(path, first) all) ~ REFUSAL) {
		refusals[part_of(path)] += count
	} else {
		never[part_of(path)] += count
		listings[part_of(path)] = listings[part_of(path)] listing
	}
	return at
}

function count_file(path, at) {
	if (!(part_of(path) in ran))
		parts[++part_count] = part_of(path)
	ran[part_of(path)] += 0
	for (at = 1; at <= last[path];) {
		if (state[path, at] == "never")
			at = stretch(path, at)
		else
			ran[part_of(path)] += (state[path, at++] == "ran")
	}
}

END {
	for (i = 1; i <= file_count; i++)
		count_file(files[i])
	for (i = 1; i <= part_count; i++)
		if (ran[parts[i]] > 0)
			printf "%s", listings[parts[i]]
	printf "\n%-32s %5s %5s %8s %7s %16s\n", "", "ran", "never", "refusals", "of all", "without refusals"
	for (i = 1; i <= part_count; i++) {
		p = parts[i]
		if (ran[p] > 0)
			printf "%-32s %5d %5d %8d %5.1f %% %14.1f %%\n", p, ran[p], never[p], refusals[p],
			    100 * ran[p] / (ran[p] + never[p] + refusals[p]), 100 * ran[p] / (ran[p] + never[p])
		else if (never[p] > 0)
			unused = unused " " p
	}
	if (unused != "")
		print "\nno line ran in:" unused
}
