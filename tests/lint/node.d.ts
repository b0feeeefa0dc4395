// What our helpers use of Node.js, for tests/more/core/lint.sh.
declare const process: {
  argv: string[];
  exit(status: number): never;
  hrtime: { bigint(): bigint };
  env: Record<string, string | undefined>;
  stdin: object;
  stdout: { write(text: string): void };
  stderr: { write(text: string): void };
};
declare module "readline" {
  function createInterface(input: object): { on(event: "line", listener: (line: string) => void): void };
}
declare module "fs" {
  function openSync(path: string, mode: string): number;
  function closeSync(descriptor: number): void;
  function fsyncSync(descriptor: number): void;
  function writeFileSync(descriptor: number, text: string): void;
  function readFileSync(path: string, options: { encoding: "utf8"; flag: string }): string;
  function readFileSync(path: string): Uint8Array;
  function mkdirSync(path: string, options: { recursive: boolean }): void;
  let writeSync: (descriptor: number, data: unknown) => number;
  function renameSync(from: string, to: string): void;
}
declare module "net" {
  class Socket {
    fd?: number;
    write(this: Socket, ...values: unknown[]): boolean;
  }
}
declare const WebAssembly: { Module: new (bytes: Uint8Array) => object };
declare const __filename: string;
interface ErrorConstructor {
  stackTraceLimit: number;
}
declare const console: { log(...values: unknown[]): void; error(...values: unknown[]): void };
declare function setTimeout(run: () => void, ms: number): { unref(): void };
declare function clearTimeout(timer: object | undefined): void;
declare function setImmediate(run: () => void): void;
