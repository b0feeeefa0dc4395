#!/usr/bin/env node
// Unique ids from a counter, in one thread. With the argument "await" a handler gives way between reading the counter
// and writing it, which only matters if two messages come in one read.
'use strict';

let count = 0;

/** @param {string} line */
async function serve(line) {
	const { src, dest, body } = JSON.parse(line);
	const n = count;
	if (process.argv[2] === 'await')
		await null;
	count = n + 1;
	const id = body.type === 'generate' ? `${dest}-${n}` : undefined;
	console.log(JSON.stringify({ src: dest, dest: src, body: { type: `${body.type}_ok`, in_reply_to: body.msg_id, id } }));
}

require('readline').createInterface({ input: process.stdin }).on('line', serve);
