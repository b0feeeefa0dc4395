/* Any bytes as a line: declared messages must be read and written alike with and without JSON objects. */
#include <stdlib.h>

#include "wire_paths.h"

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

int
LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	struct node *tree = paths_node(false), *direct = paths_node(true);

	if (!paths_agree(tree, direct, 0, (const char *)bytes, length))
		abort();
	node_free(tree);
	node_free(direct);
	return 0;
}
