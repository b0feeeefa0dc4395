/*
 * A fuzz target with a main() of its own, which gives it the files of its
 * arguments: so what was once found stays mended with any compiler, also where
 * libFuzzer is missing.
 */
#include <err.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

static void
replay(const char *path)
{
	FILE *file = fopen(path, "rb");
	uint8_t *bytes;
	long length;

	if (file == NULL || fseek(file, 0, SEEK_END) == -1 || (length = ftell(file)) == -1)
		err(1, "%s", path);
	rewind(file);
	bytes = malloc(length > 0 ? (size_t)length : 1);
	if (bytes == NULL || fread(bytes, 1, (size_t)length, file) != (size_t)length)
		err(1, "%s", path);
	fclose(file);
	LLVMFuzzerTestOneInput(bytes, (size_t)length);
	free(bytes);
}

int
main(int argc, char *argv[])
{
	for (int i = 1; i < argc; i++)
		replay(argv[i]);
	return 0;
}
