/*
 * Copies the contents of files. An image is an array of pages. The bytes of its last page that lie behind its length
 * are zeros.
 */
#include "file_image.h"

#include "harness/vtime/tracer/machine.h"

#if TRACER
#include <sys/mman.h>
#include <sys/param.h>

#include "harness/os/trouble.h"
#include "harness/os/zeroed_array.h"

#define SPARSE_MIN ((size_t)256 << 10) /* it is quicker to read a smaller file than to ask for its holes */

static const char zeros[FILE_PAGE];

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

/* ---- images -------------------------------------------------------------- */

/* Returns the part of a range that lies in its first page. */
static struct file_range
first_part(size_t from, size_t to)
{
	return (struct file_range){from, MIN(to, from - from % FILE_PAGE + FILE_PAGE)};
}

static bool
is_hole(const struct file_image *image, size_t offset)
{
	return offset / FILE_PAGE >= image->page_count || image->pages[offset / FILE_PAGE] == NULL;
}

void
file_image_resize(struct file_image *image, size_t length)
{
	while (image->page_count > howmany(length, FILE_PAGE))
		free(image->pages[--image->page_count]);
	if (length < image->length && !is_hole(image, length))
		memset(image->pages[length / FILE_PAGE] + length % FILE_PAGE, 0, FILE_PAGE - length % FILE_PAGE);
	image->length = length;
}

const char *
file_image_at(const struct file_image *image, size_t offset)
{
	return (is_hole(image, offset) ? zeros : image->pages[offset / FILE_PAGE]) + offset % FILE_PAGE;
}

bool
file_image_write(struct file_image *image, struct file_range part, const char *bytes)
{
	const size_t page = part.from / FILE_PAGE;
	const bool was_hole = is_hole(image, part.from);

	ZEROED_ARRAY_EXTEND(image->pages, image->page_count, page);
	if (was_hole)
		image->pages[page] = memory_zero(FILE_PAGE);
	memcpy(image->pages[page] + part.from % FILE_PAGE, bytes, part.to - part.from);
	return was_hole;
}

void
file_image_extend(struct file_image *image, const struct file_image *other)
{
	const size_t begin = image->length, end = MIN(other->length, other->page_count * FILE_PAGE);

	file_image_resize(image, other->length);
	for (size_t at = begin; at < end; at = first_part(at, end).to)
		if (!is_hole(other, at))
			file_image_write(image, first_part(at, end), file_image_at(other, at));
}

void
file_image_free(struct file_image *image)
{
	file_image_resize(image, 0);
	free(image->pages);
	image->pages = NULL;
}

/* ---- images and files ---------------------------------------------------- */

/* Returns the present or next run of data. Without a descriptor all of the file counts as data. */
static struct file_range
find_data(int fd, size_t from)
{
	off_t data;

	if (fd == -1)
		return FILE_WHOLE;
	if ((data = lseek(fd, (off_t)from, SEEK_DATA)) == -1)
		return (struct file_range){errno == ENXIO ? SIZE_MAX : from, SIZE_MAX};
	return (struct file_range){(size_t)data, (size_t)lseek(fd, data, SEEK_HOLE)};
}

void
file_image_compare(const struct file_image *image, const struct file_view *view, const char *path,
    struct file_range range, void (*fn)(void *arg, struct file_range), void *arg)
{
	const size_t common = MIN(image->length, view->length), end = MIN(range.to, common);
	const int fd = end >= range.from + SPARSE_MIN ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	struct file_range data = {0};

	for (size_t at = range.from; at < end;) {
		const struct file_range part = first_part(at, end);
		const char *old = file_image_at(image, at), *now;

		if (at >= data.to)
			data = find_data(fd, at);
		now = part.to <= data.from ? zeros : view->bytes + at;
		if (old != now && memcmp(old, now, part.to - at) != 0)
			fn(arg, part);
		at = part.to;
		if (at / FILE_PAGE >= image->page_count)
			at = MAX(at, data.from - data.from % FILE_PAGE);
	}
	if (fd != -1)
		close(fd);
}

struct copying {
	struct file_image *image;
	const struct file_view *view;
	bool fills_hole;
};

static void
copy_part(void *arg, struct file_range part)
{
	struct copying *c = arg;

	c->fills_hole |= file_image_write(c->image, part, c->view->bytes + part.from);
}

bool
file_image_copy(struct file_image *image, const struct file_view *view, const char *path, struct file_range range)
{
	struct copying c = {.image = image, .view = view};

	file_image_compare(image, view, path, range, copy_part, &c);
	return c.fills_hole;
}

void
file_image_update(struct file_image *image, const struct file_view *view, const char *path)
{
	file_image_resize(image, view->length);
	file_image_copy(image, view, path, FILE_WHOLE);
}

static void
note_difference(void *are_equal, struct file_range)
{
	*(bool *)are_equal = false;
}

bool
file_image_is_current(const struct file_image *image, const struct file_view *view, const char *path)
{
	bool are_equal = image->length == view->length;

	if (are_equal)
		file_image_compare(image, view, path, FILE_WHOLE, note_difference, &are_equal);
	return are_equal;
}
#endif
