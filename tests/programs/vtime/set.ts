// A g-set in TypeScript, for tsx. Its gossip shows the time and random numbers.
import { createInterface } from "node:readline";

type Body = { type: string; msg_id?: number; node_ids?: string[]; element?: number; elements?: number[] };

const elements = new Set<number>();

function send(src: string, dest: string, body: object): void {
  console.log(JSON.stringify({ src, dest, body }));
}

function gossip(me: string, nodes: string[]): void {
  const noise = [Date.now(), performance.now(), crypto.randomUUID()];
  send(me, nodes[Math.floor(Math.random() * nodes.length)], { type: "gossip", elements: [...elements], noise });
}

createInterface({ input: process.stdin }).on("line", (line: string) => {
  const { src, dest, body }: { src: string; dest: string; body: Body } = JSON.parse(line);
  for (const element of [body.element ?? body.elements ?? []].flat()) elements.add(element);
  if (body.node_ids) setInterval(gossip, 200, dest, body.node_ids);
  const value = body.type == "read" ? [...elements] : undefined;
  if ("msg_id" in body) send(dest, src, { type: body.type + "_ok", in_reply_to: body.msg_id, value });
});
