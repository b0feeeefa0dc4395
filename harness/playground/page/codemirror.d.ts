// What the editor uses of CodeMirror 5.
type CodePlace = { line: number; ch?: number };
type CodeLine = { text: string }; // it stays the same object when edits move it

interface CodeRange {
  find(): { from: CodePlace; to: CodePlace } | undefined; // nothing if all its text was deleted
  clear(): void;
}

interface CodeDocument {
  getValue(): string;
  setValue(text: string): void;
  replaceRange(text: string, from: CodePlace, to: CodePlace, origin: string): void;
  on(event: "change", listener: (source: unknown, change: { origin: string }) => unknown): void;
}

interface CodeView extends CodeDocument {
  on(event: "change", listener: () => unknown): void;
  on(event: "renderLine", listener: (view: CodeView, line: CodeLine, element: HTMLElement) => unknown): void;
  getOption(name: "tabSize"): number;
  getDoc(): CodeDocument;
  swapDoc(document: CodeDocument): void;
  setOption(name: string, value: unknown): void;
  lineCount(): number;
  getLineHandle(line: number): CodeLine;
  getLineNumber(line: CodeLine): number | null;
  markText(from: CodePlace, to: CodePlace): CodeRange;
  operation(work: () => void): void;
  addLineClass(line: CodeLine, where: "background", name: string): void;
  removeLineClass(line: CodeLine, where: "background", name?: string): void;
  addLineWidget(line: number, element: Element): { clear(): void };
  scrollIntoView(place: CodePlace, margin: number): void;
  refresh(): void;
  undo(): void;
}

declare const CodeMirror: {
  (parent: Element, options: Record<string, unknown>): CodeView;
  countColumn(text: string, end: null, tabSize: number): number;
  Doc(text: string, mode: string): CodeDocument;
};
