/* Writes the text of the page, and the empty frames that the scripts in page/ fill. */
#include "page.h"

#include <inttypes.h>
#include <string.h>

#include "charts.h"
#include "harness/network/loop.h"
#include "harness/run/workload/workload.h"
#include "harness/shell/variables.h"
#include "markup.h"
#include "page_data.h"
#include "picture_draw.h"
#include "report.h"
#include "waterfall.h"

#define PICTURES_OPEN 3 /* further ones are folded */

/* Beside the page, for those who want to know all. */
static const char *const files[] = {"history.edn", "results.edn", "results.json", "messages.jsonl", "messages.svg",
    "links.svg", "timeline.html", "node-logs/"};

/* The files in page/, which harness/make/embed.sh turns into C. */
extern const char page_css[], page_js[], page_html[];

/* Writes the screen's lines of one kind between two tags, unless there are none. */
static void
write_lines(FILE *out, const struct screen *screen, enum screen_kind kind, const char *open, const char *close)
{
	struct arena arena = {0};
	const char *text = screen_text(&arena, screen, kind);

	if (text != NULL) {
		fputs(open, out);
		markup_lines(out, variables_hide(&arena, text));
		fputs(close, out);
	}
	arena_free(&arena);
}

static void
write_explanation(const struct screen *screen, FILE *out)
{
	fputs("<div class=\"explanation\">", out);
	write_lines(out, screen, SCREEN_CAVEAT, "<p>", "</p>\n");
	write_lines(out, screen, SCREEN_TITLE, "<h2>", "</h2>\n");
	fputs("<dl>\n", out);
	write_lines(out, screen, SCREEN_EXPECTED, "<dt>Expected</dt><dd>", "</dd>\n");
	write_lines(out, screen, SCREEN_SEEN, "<dt>Actual</dt><dd>", "</dd>\n");
	write_lines(out, screen, SCREEN_PRINTED, "<dt>Printed</dt><dd class=\"code printed\">", "</dd>\n");
	write_lines(out, screen, SCREEN_CAUSE, "<dt>Cause</dt><dd>", "</dd>\n");
	write_lines(out, screen, SCREEN_HINT, "<dt>Hint</dt><dd>", "</dd>\n");
	fputs("</dl></div>\n", out);
}

/* A tab separates a row's text from its place in the source. */
static void
write_row(struct arena *arena, const char *text, FILE *out)
{
	const char *tab = strchr(text, '\t');

	if (tab == NULL) {
		markup_text(out, text);
		return;
	}
	markup_text(out, arena_printf(arena, "%.*s", (int)(tab - text), text));
	fputs("<span class=\"place\">", out);
	markup_text(out, tab + 1);
	fputs("</span>", out);
}

/* A click on a row goes to its time in the diagram. */
static void
write_transcript(const struct screen *screen, FILE *out)
{
	struct arena arena = {0};
	size_t count;
	const struct screen_line *lines = screen_lines(&arena, screen, &count);

	write_lines(out, screen, SCREEN_EXTENT, "<p>", "</p>\n");
	fputs("<div id=\"transcript\" class=\"code\">\n", out);
	for (const struct screen_line *line = lines; line < lines + count; line++) {
		if (!screen_is_row(line->kind))
			continue;
		if (line->kind == SCREEN_CHANGE) {
			fputs("<div class=\"change\">", out);
			write_row(&arena, line->text, out);
			fputs("</div>\n", out);
			continue;
		}
		fprintf(out, "<button data-time=\"%" PRId64 "\"%s>", line->time / 1000,
		    line->kind == SCREEN_WITNESS ? " class=\"witness\"" : "");
		write_row(&arena, line->text, out);
		fputs("</button>\n", out);
	}
	fputs("</div>\n", out);
	arena_free(&arena);
}

static void
write_figures(const struct recording *r, FILE *out)
{
	fputs("<section><h2>Results of the checkers</h2>\n<table>\n", out);
	for (size_t i = 0; r->results != NULL && i + 1 < r->results->count; i += 2) {
		const char *name = r->results->items[i]->text;
		struct buffer text = {0};

		if (r->results->items[i + 1]->type != VALUE_MAP)
			continue;
		report_figures(&text, name, r->results->items[i + 1]);
		fprintf(out, "<tr><th>%s</th><td class=\"%s\">%s</td><td>", name,
		    verdict_name(verdict_of(r->results->items[i + 1])),
		    verdict_name(verdict_of(r->results->items[i + 1])));
		markup_text(out, buffer_string(&text));
		fputs("</td></tr>\n", out);
		buffer_free(&text);
	}
	fputs("</table></section>\n", out);
}

static void
write_extent(const struct recording *r, const struct page_extent *extent, FILE *out)
{
	if (extent->messages < r->sent)
		fprintf(out, "<p>This page shows %zu of %" PRIu64 " messages, from %.3f s to %.3f s. %s</p>\n",
		    extent->messages, r->sent, (double)extent->from_ns / S_NS, (double)extent->to_ns / S_NS,
		    r->lacks_files ? "" : "messages.jsonl has all of them.");
	if (extent->lacks_lines)
		fputs(
		    "<p>The nodes printed more than this page can hold. Some lines are missing, and states may be out "
		    "of date. node-logs/ has all lines.</p>\n",
		    out);
}

static void
write_head(const struct recording *r, FILE *out)
{
	fputs("<!DOCTYPE html>\n<html lang=\"en\">\n<head><meta charset=\"utf-8\">"
	      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<link rel=\"icon\" "
	      "href=\"data:,\"><title>",
	    out);
	markup_text(out, r->workload->name);
	fprintf(out, ": %s</title>\n<style>\n%s</style></head>\n", verdict_name(recording_verdict(r)), page_css);
}

static void
write_first_screen(const struct recording *r, const struct page_extent *extent, FILE *out)
{
	fputs("<main><div class=\"summary\"><header><h1>", out);
	markup_text(out, r->workload->name);
	if (r->program != NULL) {
		fputs(": ", out);
		markup_text(out, r->program);
	}
	fprintf(out, "</h1>\n<p class=\"verdict %s\">", verdict_name(recording_verdict(r)));
	markup_text(out, r->verdict);
	fputs("</p></header>\n", out);
	if (r->explanation != NULL) {
		write_explanation(r->screen, out);
		write_transcript(r->screen, out);
		write_lines(out, r->screen, SCREEN_SOURCE, "<pre id=\"deciding\" class=\"code\">", "</pre>\n");
		write_lines(out, r->screen, SCREEN_DEBUG, "<p id=\"debug\">Debug: <code>", "</code></p>\n");
	} else if (r->lacks_files) {
		write_transcript(r->screen, out);
	}
	write_extent(r, extent, out);
	fprintf(out, "</div>\n%s</main>\n", page_html);
}

static void
write_pictures(const struct scene *scene, FILE *out)
{
	int count = 0;

	if (scene->gallery.first == NULL)
		return;
	fputs("<section id=\"pictures\"><h2>What the clients saw</h2>\n", out);
	for (const struct picture *picture = scene->gallery.first; picture != NULL; picture = picture->next) {
		if (count++ == PICTURES_OPEN)
			fputs("<details><summary>More pictures</summary>\n", out);
		picture_draw(picture, scene->recording->history, out);
	}
	fprintf(out, "%s</section>\n", count > PICTURES_OPEN ? "</details>" : "");
}

static void
write_costs(const struct costs *costs, FILE *out)
{
	struct screen screen = {0};
	struct buffer text = {0};

	if (costs == NULL || costs->transcript->trace->message_count == 0)
		return;
	fputs("<section id=\"costs\"><h2>Where the messages and the time go</h2>\n", out);
	if (waterfall_has_paths(costs))
		waterfall_write(costs, out);
	screen_add_costs(&screen, costs, COSTS_TIME_FIRST);
	screen_write(&text, &screen);
	fputs("<pre class=\"code\">", out);
	markup_lines(out, buffer_string(&text));
	fputs("</pre></section>\n", out);
	screen_free(&screen);
	buffer_free(&text);
}

static void
write_files(FILE *out)
{
	fputs("<section><h2>Files</h2>\n<p>", out);
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++)
		fprintf(out, "<a href=\"%s\">%s</a>\n", files[i], files[i]);
	fputs("</p></section>\n", out);
}

void
page_write(const struct scene *scene, FILE *out)
{
	const struct recording *r = scene->recording;
	struct buffer json = {0};
	struct arena arena = {0};
	const struct page_extent extent = page_data_write(&json, scene);

	write_head(r, out);
	fputs("<body>\n", out);
	write_first_screen(r, &extent, out);
	if (r->command != NULL) {
		fputs("<section><h2>Repeat this run</h2>\n<p><code>", out);
		markup_text(out, variables_hide(&arena, r->command));
		fputs("</code></p></section>\n", out);
	}
	write_figures(r, out);
	write_costs(r->costs, out);
	write_pictures(scene, out);
	fputs("<section id=\"charts\"><h2>Latency and throughput</h2>\n", out);
	chart_latencies(r->history, PICTURE_SVG, out);
	chart_quantiles(r->history, PICTURE_SVG, out);
	chart_rate(r->history, PICTURE_SVG, out);
	fputs("</section>\n", out);
	if (!r->lacks_files)
		write_files(out);
	fputs("<script type=\"application/json\" id=\"run\">", out);
	markup_json(out, &json);
	fprintf(out, "</script>\n<script>\n%s</script>\n</body></html>\n", page_js);
	buffer_free(&json);
	arena_free(&arena);
}
