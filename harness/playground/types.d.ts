// What engine.js and worker.js say to each other, and what worker.js uses of emscripten's runtime.
type PlayJob = { head: string; request: string };
type CheckJob = { bytes: Uint8Array; name: string; flags: string[] };
type JobResult = { status: number; text: string };
type JobReply = JobResult | { error: string };

interface EddyInstance {
  FS: {
    chdir(path: string): void;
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
