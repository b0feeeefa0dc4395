// What engine.js and worker.js say to each other, and what worker.js uses of emscripten's runtime.
type PlayJob = { head: string; request: string };
type DroppedFile = { name: string; bytes: Uint8Array };
type CheckJob = DroppedFile & { flags: string[]; others?: DroppedFile[] };
type ExerciseJob = { track: string; test?: number };
type Job = PlayJob | CheckJob | ExerciseJob;
type JobResult = { status: number; text: string; answer?: string };
type JobReply = JobResult | { error: string; isOfCode?: boolean; log?: string };

// What sandbox.js adds to a job: quickjs.wasm, and the scripts for it by the names of their files.
type ScriptProgram = { module: WebAssembly.Module; sources: Record<string, string> };

// interpreter/binding.c describes these.
interface InterpreterExports {
  memory: WebAssembly.Memory;
  _initialize(): void;
  room(length: number): number;
  begin(length: number): void;
  call(length: number): number;
  trace(): void;
}

interface EddyInstance {
  FS: {
    chdir(path: string): void;
    mkdir(path: string): void;
    writeFile(path: string, content: Uint8Array): void;
    readFile(path: string): Uint8Array;
  };
  callMain(words: string[]): number;
}

declare function startEddy(settings: {
  thisProgram: string;
  print(line: string): void;
  printErr(line: string): void;
  instantiateWasm(imports: WebAssembly.Imports, done: (instance: WebAssembly.Instance) => void): WebAssembly.Exports;
}): Promise<EddyInstance>;

declare const HEAPU8: Uint8Array;
declare const LibraryManager: { library: object };
declare function mergeInto(library: object, functions: Record<string, (...numbers: number[]) => unknown>): void;
