/* The digests of a folder's entries are added up, so their order does not matter. */
#include "path_digest.h"

#include <dirent.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "buffer.h"
#include "digest.h"

#ifdef __APPLE__
#define st_mtim st_mtimespec
#endif

#define BLOCK_BYTES 16384

static uint64_t
digest_file(uint64_t digest, const char *path)
{
	FILE *file = fopen(path, "re");
	char block[BLOCK_BYTES];

	if (file == NULL)
		return digest;
	while (!feof(file) && !ferror(file))
		digest = digest_bytes(digest, block, fread(block, 1, sizeof(block), file));
	fclose(file);
	return digest;
}

static uint64_t
digest_entry(const char *folder, const char *name)
{
	uint64_t digest = digest_bytes(0, name, strlen(name));
	struct buffer path = {0}, link = {0};
	ssize_t length;

	buffer_printf(&path, "%s/%s", folder, name);
	length = readlink(buffer_string(&path), buffer_reserve(&link, PATH_MAX), PATH_MAX);
	digest = length > 0 ? digest_bytes(digest, link.bytes, (size_t)length) : path_digest(digest, path.bytes);
	buffer_free(&path);
	buffer_free(&link);
	return digest;
}

static uint64_t
digest_folder(uint64_t digest, const char *path)
{
	DIR *folder = opendir(path);
	const struct dirent *entry;
	uint64_t sum = 0;

	if (folder == NULL)
		return digest;
	while ((entry = readdir(folder)) != NULL)
		if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0 &&
		    strcmp(entry->d_name, "__pycache__") != 0)
			sum += digest_entry(path, entry->d_name);
	closedir(folder);
	return digest_number(digest, sum);
}

uint64_t
path_digest(uint64_t digest, const char *path)
{
	struct stat file;

	if (stat(path, &file) == -1)
		return digest;
	digest = digest_number(digest, file.st_mode & (S_IFMT | S_IXUSR));
	if (S_ISDIR(file.st_mode))
		return digest_folder(digest, path);
	return S_ISREG(file.st_mode) ? digest_file(digest, path) : digest;
}

bool
path_is_listing(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash != NULL && slash[1] == '*';
}

static uint64_t
digest_listing(const char *path)
{
	const char *pattern = strrchr(path, '/') + 1;
	const struct dirent *entry;
	char name[PATH_MAX];
	uint64_t sum = PATH_ABSENT;
	DIR *folder;

	snprintf(name, sizeof(name), "%.*s", (int)(pattern - path), path);
	if ((folder = opendir(name)) == NULL)
		return sum;
	while ((entry = readdir(folder)) != NULL)
		if (fnmatch(pattern, entry->d_name, FNM_PERIOD) == 0 && fnmatch("*.part", entry->d_name, 0) != 0 &&
		    strcmp(entry->d_name, "__pycache__") != 0)
			sum += digest_bytes(0, entry->d_name, strlen(entry->d_name));
	closedir(folder);
	return sum;
}

uint64_t
path_stamp(const char *path)
{
	struct stat file;
	uint64_t stamp;

	if (path_is_listing(path))
		return digest_listing(path);
	if (stat(path, &file) == -1)
		return PATH_ABSENT;
	stamp = digest_number(digest_number(file.st_mode, file.st_ino), (uint64_t)file.st_size);
	return digest_number(digest_number(stamp, (uint64_t)file.st_mtim.tv_sec), (uint64_t)file.st_mtim.tv_nsec) | 1;
}
