/* An image is an array of blocks. The bytes of its last block that lie behind its length mean nothing. */
#include "file_image.h"

#include "machine.h"

#if TRACER
#include <sys/mman.h>
#include <sys/param.h>

#include "harness/os/trouble.h"

#define BLOCK      ((size_t)8 << 10)
#define SPARSE_MIN ((size_t)256 << 10) /* it is quicker to read a smaller file than to ask for its holes */

static const char zeros[BLOCK];

/* ---- views: they map one byte more, as a mapping cannot be empty ---------- */

static char *
checked(void *mapping)
{
	if (mapping == MAP_FAILED)
		trouble_err("cannot map all files of the nodes (see `sysctl vm.max_map_count` and `ulimit -v`)");
	return mapping;
}

bool
file_view_open(struct file_view *view, const char *path)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	void *mapping;

	if (fd == -1) {
		trouble_note_shortage(errno, path);
		return false;
	}
	mapping = mmap(NULL, 1, PROT_READ, MAP_SHARED, fd, 0);
	close(fd);
	if (mapping == MAP_FAILED && errno != ENOMEM) /* a file in /proc, say */
		return false;
	*view = (struct file_view){.bytes = checked(mapping)};
	return true;
}

void
file_view_resize(struct file_view *view, size_t length)
{
	if (length != view->length)
		view->bytes = checked(mremap(view->bytes, view->length + 1, length + 1, MREMAP_MAYMOVE));
	view->length = length;
}

void
file_view_close(struct file_view *view)
{
	munmap(view->bytes, view->length + 1);
}

/* ---- reading a file from front to back ------------------------------------ */

struct scan {
	const struct file_view *view;
	int fd;            /* -1: all of the file counts as data */
	size_t data, hole; /* where the present or next run of data begins and ends */
};

static struct scan
scan_begin(const struct file_view *view, const char *path)
{
	const int fd = view->length >= SPARSE_MIN ? open(path, O_RDONLY | O_CLOEXEC) : -1;

	return (struct scan){.view = view, .fd = fd, .hole = fd == -1 ? SIZE_MAX : 0};
}

static void
find_data(struct scan *scan, size_t from)
{
	const off_t data = lseek(scan->fd, (off_t)from, SEEK_DATA);
	const off_t hole = data != -1 ? lseek(scan->fd, data, SEEK_HOLE) : -1;

	if (data != -1)
		scan->data = (size_t)data;
	else
		scan->data = errno == ENXIO ? SIZE_MAX : from;
	scan->hole = hole != -1 ? (size_t)hole : SIZE_MAX;
}

static const char *
block_at(const struct file_image *image, size_t at)
{
	return image->blocks[at / BLOCK] != NULL ? image->blocks[at / BLOCK] : zeros;
}

/* Returns whether the block at an offset differs between the file and an image of the same length. */
static bool
scan_differs(struct scan *scan, const struct file_image *image, size_t at)
{
	const char *old = block_at(image, at), *now;

	if (at >= scan->hole)
		find_data(scan, at);
	now = at + BLOCK <= scan->data ? zeros : scan->view->bytes + at;
	return old != now && memcmp(old, now, MIN(BLOCK, image->length - at)) != 0;
}

static void
scan_end(const struct scan *scan)
{
	if (scan->fd != -1)
		close(scan->fd);
}

/* ---- images -------------------------------------------------------------- */

static void
set_length(struct file_image *image, size_t length)
{
	const size_t before = howmany(image->length, BLOCK), after = howmany(length, BLOCK);

	for (size_t i = after; i < before; i++)
		free(image->blocks[i]);
	if (after > before)
		image->blocks = memory_resize(image->blocks, after, sizeof(*image->blocks));
	for (size_t i = before; i < after; i++)
		image->blocks[i] = NULL;
	image->length = length;
}

void
file_image_update(struct file_image *image, const struct file_view *view, const char *path)
{
	struct scan scan = scan_begin(view, path);

	set_length(image, view->length);
	for (size_t at = 0; at < image->length; at += BLOCK) {
		char **block = &image->blocks[at / BLOCK];

		if (!scan_differs(&scan, image, at))
			continue;
		if (*block == NULL)
			*block = memory_zero(BLOCK);
		memcpy(*block, view->bytes + at, MIN(BLOCK, image->length - at));
	}
	scan_end(&scan);
}

bool
file_image_is_current(const struct file_image *image, const struct file_view *view, const char *path)
{
	struct scan scan = scan_begin(view, path);
	bool equal = image->length == view->length;

	for (size_t at = 0; equal && at < image->length; at += BLOCK)
		equal = !scan_differs(&scan, image, at);
	scan_end(&scan);
	return equal;
}

void
file_image_read(const struct file_image *image, struct buffer *bytes)
{
	for (size_t at = 0; at < image->length; at += BLOCK)
		buffer_append(bytes, block_at(image, at), MIN(BLOCK, image->length - at));
}

void
file_image_free(struct file_image *image)
{
	set_length(image, 0);
	free(image->blocks);
	image->blocks = NULL;
}
#endif
