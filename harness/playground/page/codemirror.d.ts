// What the editor uses of CodeMirror 5.
type CodePlace = { line: number; ch?: number };

interface CodeDocument {
  getValue(): string;
  setValue(text: string): void;
  replaceRange(text: string, from: CodePlace, to: CodePlace, origin: string): void;
  on(event: "change", listener: (source: unknown, change: { origin: string }) => unknown): void;
}

interface CodeView extends CodeDocument {
  getDoc(): CodeDocument;
  swapDoc(document: CodeDocument): void;
  setOption(name: string, value: unknown): void;
  lineCount(): number;
  addLineWidget(line: number, element: Element): { clear(): void };
  scrollIntoView(place: CodePlace, margin: number): void;
  refresh(): void;
  undo(): void;
}

declare const CodeMirror: {
  (parent: Element, options: Record<string, unknown>): CodeView;
  Doc(text: string, mode: string): CodeDocument;
};
