/* Writes the text of the page, and the empty frames that the scripts in page/ fill. */
#include "page.h"

#include <inttypes.h>

#include "charts.h"
#include "harness/network/loop.h"
#include "harness/run/workload.h"
#include "markup.h"
#include "page_data.h"
#include "report.h"

#define BODY_MAX 200 /* bytes of a message or a value */

/* Beside the page, for those who want to know all. */
static const char *const files[] = {
    "history.edn", "results.edn", "results.json", "messages.jsonl", "messages.svg", "timeline.html", "node-logs/"};

/* The files in page/, which harness/make/embed.sh turns into C. */
extern const char page_css[], page_js[], page_html[];

static void
write_term(FILE *out, const char *term, const char *text)
{
	if (text == NULL)
		return;
	fprintf(out, "<dt>%s</dt><dd>", term);
	markup_lines(out, text);
	fputs("</dd>\n", out);
}

static void
write_printed(FILE *out, const char *text)
{
	if (text == NULL)
		return;
	fputs("<dt>Printed</dt><dd class=\"code printed\">", out);
	markup_lines(out, text);
	fputs("</dd>\n", out);
}

/* The evidence comes last, since the list of events beside it tells much of it, too. */
static void
write_story(const struct story *story, FILE *out)
{
	fputs("<div class=\"story\"><h2>", out);
	markup_text(out, story->title != NULL ? story->title : "");
	fputs("</h2>\n<dl>\n", out);
	write_term(out, "Expected", story->promised);
	write_term(out, "Actual", story->seen);
	write_printed(out, story->printed);
	write_term(out, "Hint", story->hint);
	write_term(out, "Cause", story->cause);
	write_term(out, "Evidence", story->observed);
	fputs("</dl></div>\n", out);
}

static void
write_evidence(const struct recording *r, FILE *out)
{
	const struct story *story = r->story;

	if (story == NULL || story->op_count + story->message_count == 0)
		return;
	fputs("<section class=\"evidence\"><h2>Operations and messages of the explanation</h2>\n<table>\n", out);
	for (size_t i = 0; i < story->op_count; i++) {
		const struct op *op = story->ops[i];

		fprintf(out, "<tr><td>%s</td><td>", story_time(story->arena, op->time));
		if (story->numbered != NULL)
			fprintf(out, "%s%zu: ", story->numbered, i + 1);
		fprintf(out, "process %" PRId64 "%s", op->process, op->node != NULL ? " at " : "");
		markup_text(out, op->node != NULL ? op->node : "");
		fputs("</td><td class=\"text\">", out);
		markup_text(out, op->f);
		putc(' ', out);
		markup_value(out, op->value, BODY_MAX);
		fprintf(out, "</td><td>%s</td></tr>\n", op_type_name(op->type));
	}
	for (size_t i = 0; i < story->message_count; i++) {
		const struct trace_message *m = story->messages[i];

		fprintf(out, "<tr><td>%s</td><td>", story_time(story->arena, m->sent_ns));
		markup_text(out, trace_name(r->trace, m->src));
		fputs(" to ", out);
		markup_text(out, trace_name(r->trace, m->dest));
		fputs("</td><td class=\"text\">", out);
		markup_value(out, m->body, BODY_MAX);
		fputs("</td><td>", out);
		markup_text(out, m->dropped != NULL ? arena_printf(story->arena, "lost: %s", m->dropped)
				 : m->untrue        ? "forged"
						    : "");
		fputs("</td></tr>\n", out);
	}
	fputs("</table></section>\n", out);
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
		fprintf(out,
		    "<p>This page shows %zu of %" PRIu64
		    " messages, from %.3f s to %.3f s. messages.jsonl has all of them.</p>\n",
		    extent->messages, r->sent, (double)extent->from_ns / S_NS, (double)extent->to_ns / S_NS);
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
	if (r->story != NULL)
		write_story(r->story, out);
	write_extent(r, extent, out);
	fprintf(out, "</div>\n%s</main>\n", page_html);
}

void
page_write(const struct scene *scene, FILE *out)
{
	const struct recording *r = scene->recording;
	struct buffer json = {0};
	const struct page_extent extent = page_data_write(&json, scene);

	write_head(r, out);
	fputs("<body>\n", out);
	write_first_screen(r, &extent, out);
	if (r->command != NULL) {
		fputs("<section><h2>Repeat this run</h2>\n<p><code>", out);
		markup_text(out, r->command);
		fputs("</code></p></section>\n", out);
	}
	write_evidence(r, out);
	write_figures(r, out);
	fputs("<section><h2>Latency and throughput</h2>\n", out);
	chart_latencies(r->history, PICTURE_SVG, out);
	chart_quantiles(r->history, PICTURE_SVG, out);
	chart_rate(r->history, PICTURE_SVG, out);
	fputs("</section>\n<section><h2>Files</h2>\n<p>", out);
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++)
		fprintf(out, "<a href=\"%s\">%s</a>\n", files[i], files[i]);
	fputs("</p></section>\n<script type=\"application/json\" id=\"run\">", out);
	markup_json(out, &json);
	fprintf(out, "</script>\n<script>\n%s</script>\n</body></html>\n", page_js);
	buffer_free(&json);
}
