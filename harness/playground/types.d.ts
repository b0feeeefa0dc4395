// What engine.js and worker.js say to each other, and what worker.js uses of emscripten's runtime.
type PlayJob = { head: string; request: string; tape?: string };
type CheckJob = { bytes: Uint8Array; name: string; flags: string[] };
type ExerciseJob = { track: string; test?: number };
type Job = PlayJob | CheckJob | ExerciseJob;
type JobResult = { status: number; text: string };
type JobReply = JobResult | { error: string };

// What a node has printed in a turn, and whether it still lives.
type Turn = [stdout: string, stderr: string, lives: boolean];
// What sandbox.js adds to the worker's script. Each function takes the names that hide global ones.
type ScriptProgram = { helper(scope: object): void; code(scope: object): () => void; linesBefore: number };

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
