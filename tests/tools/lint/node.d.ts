// What our helpers use of Node.js, for tests/scripts/more/core/lint.sh.
declare const process: {
  argv: string[];
  exit(status: number): never;
  hrtime: { bigint(): bigint };
  features: { inspector: boolean };
  env: Record<string, string | undefined>;
  on(event: "unhandledRejection", listener: (reason: unknown) => void): void;
  listenerCount(event: string): number;
  nextTick(run: Function, ...values: unknown[]): void;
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
  let readSync: (descriptor: number, room: Uint8Array, offset: number, length: number, position: null) => number;
  function mkdirSync(path: string, options: { recursive: boolean }): void;
  let writeSync: (descriptor: number, data: unknown) => number;
  function readdirSync(path: string): string[];
  function renameSync(from: string, to: string): void;
}
declare module "net" {
  class Socket {
    fd?: number;
    write(this: Socket, ...values: unknown[]): boolean;
    push(this: Socket, ...values: unknown[]): boolean;
  }
}
declare module "async_hooks" {
  function createHook(hooks: { init(id: number, type: string): void; before(id: number): void }): { enable(): void };
}
declare module "inspector" {
  class Session {
    connect(): void;
    post(method: string, parameters?: object, answered?: (error: Error | null, answer: any) => void): void;
    on(event: "Debugger.scriptParsed", listener: (event: { params: { url: string; scriptId: string } }) => void): void;
  }
}
declare module "module" {
  const builtinModules: string[];
  const prototype: { path: string; require(id: string): object };
}
declare const Buffer: { alloc(size: number): Uint8Array; concat(parts: Uint8Array[]): Uint8Array };
declare const __dirname: string;
declare const WebAssembly: { Module: new (bytes: Uint8Array) => object };
declare const __filename: string;
interface ErrorConstructor {
  stackTraceLimit: number;
  captureStackTrace?(error: Error, above: Function): void;
}
declare const console: Record<"log" | "info" | "debug" | "dir" | "warn" | "error", (...values: unknown[]) => void>;
declare function setTimeout(run: () => void, ms: number): { unref(): void };
declare function clearTimeout(timer: object | undefined): void;
declare function setInterval(run: () => void, ms: number): object;
declare function clearInterval(timer: object | undefined): void;
declare function setImmediate(run: () => void): void;
