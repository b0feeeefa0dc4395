// A library for emcc, with the functions that script.c and script.h import.
mergeInto(LibraryManager.library, {
  script_start: function (seed, notesSenders) {
    return scriptHost.start(seed, Boolean(notesSenders));
  },
  script_turn: function (node, line, length) {
    return scriptHost.turn(node, HEAPU8.subarray(line, line + length));
  },
  script_read: function (stream, room, size) {
    return scriptHost.read(stream, HEAPU8.subarray(room, room + size));
  },
  script_end: function (node) {
    scriptHost.end(node);
  },
  script_rest: function () {
    scriptHost.rest();
  },
  script_preview: function (line, length) {
    scriptHost.preview(HEAPU8.subarray(line, line + length));
  },
  script_tell: function (level, text, length) {
    scriptHost.tell(level, HEAPU8.subarray(text, text + length));
  },
});
