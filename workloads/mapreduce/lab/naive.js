#!/usr/bin/env node
// A naive word count: overdue splits go to the next worker, and all answers are added. README.md shows how it fails.
const helper = require("./helper.js");

/** @typedef {Record<string, any>} Body */

const OVERDUE_MS = 300;

/** @type {{ client: string, request: Body, total: Body, answers: number, answered: Set<number> }[]} */
const jobs = [];

const others = () => helper.nodes.filter((node) => node !== helper.me);

/** @type {(number: number, split: number, attempt: number) => void} */
function handOut(number, split, attempt) {
  const { request, answered } = jobs[number];
  if (answered.has(split)) return;
  const workers = others().length > 0 ? others() : [helper.me];
  const order = { type: "map", job: number, split, ms: request.ms, text: request.splits[split] };
  helper.send(workers[(split + attempt) % workers.length], order);
  helper.after(OVERDUE_MS, () => handOut(number, split, attempt + 1));
}

helper.run({
  job(src, body) {
    jobs.push({ client: src, request: body, total: {}, answers: 0, answered: new Set() });
    for (let split = 0; split < body.splits.length; split++) handOut(jobs.length - 1, split, 0);
  },

  async map(src, body) {
    /** @type {Body} */
    const counts = {};
    for (const word of body.text.match(/\S+/g) || []) counts[word] = (counts[word] || 0) + 1;
    await helper.sleep(body.ms);
    helper.send(src, { type: "mapped", job: body.job, split: body.split, counts });
  },

  mapped(_src, body) {
    const job = jobs[body.job];
    job.answered.add(body.split);
    for (const word of Object.keys(body.counts)) job.total[word] = (job.total[word] || 0) + body.counts[word];
    job.answers += 1;
    if (job.answers === job.request.splits.length) {
      helper.reply(job.client, job.request, { type: "job_ok", counts: job.total });
    }
  },
});
