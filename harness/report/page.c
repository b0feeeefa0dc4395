/* Writes the text of the page, and the empty frames that the scripts in page/ fill. */
#include "page.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "charts.h"
#include "cycle_figure.h"
#include "harness/network/loop.h"
#include "harness/options/options.h"
#include "harness/os/file_read.h"
#include "harness/run/store/output_file.h"
#include "harness/run/workload/workload.h"
#include "harness/shell/own_command.h"
#include "harness/shell/shell_words.h"
#include "harness/shell/variables.h"
#include "history_figure.h"
#include "markup.h"
#include "page_data.h"
#include "picture_draw.h"
#include "record.h"
#include "report.h"
#include "store_index.h"
#include "summary.h"
#include "waterfall.h"

#define PICTURES_OPEN 3 /* further ones are folded */

#define TWIN_PLACE "<!-- twin -->" /* where page_link_shrunk() adds its link */

constexpr size_t CHANGES_OPEN = 3; /* if the needs have more changes of variables, these are folded */

static const char head[] = "<!DOCTYPE html>\n<html lang=\"en\">\n<head><meta charset=\"utf-8\">"
			   "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
			   "<link rel=\"icon\" href=\"data:,\"><title>";

/* Beside the page, for those who want to know all. */
static const char *const files[] = {"history.edn", "results.edn", "results.json", "messages.jsonl", "messages.svg",
    "links.svg", "timeline.html", "node-logs/"};

static const char page_html[] = {
#embed "page/page.html" suffix(, )
    '\0'};

static const char page_css[] = {
#embed "page/colours.css" suffix(, )
#embed "page/page.css" suffix(, )
#embed "page/shapes.css" suffix(, )
    '\0'};

/* The scripts become one, in which each uses only those before it. */
static const char page_js[] = {
#embed "page/tools.js" suffix(, )
#embed "page/shapes.js" suffix(, )
#embed "page/data.js" suffix(, )
#embed "page/steps.js" suffix(, )
#embed "page/echoes.js" suffix(, )
#embed "page/states.js" suffix(, )
#embed "page/hearsay.js" suffix(, )
#embed "page/phases.js" suffix(, )
#embed "page/replacements.js" suffix(, )
#embed "page/folding.js" suffix(, )
#embed "page/chronicle.js" suffix(, )
#embed "page/overview.js" suffix(, )
#embed "page/layout.js" suffix(, )
#embed "page/diagram.js" suffix(, )
#embed "page/source.js" suffix(, )
#embed "page/inspector.js" suffix(, )
#embed "page/summary.js" suffix(, )
#embed "page/store.js" suffix(, )
#embed "page/main.js" suffix(, )
    '\0'};

/* Writes lines between two tags, unless they are NULL. */
static void
write_text(FILE *out, const char *text, const char *open, const char *close)
{
	struct arena arena = {0};

	if (text != NULL) {
		fputs(open, out);
		markup_lines(out, variables_hide(&arena, text));
		fputs(close, out);
	}
	arena_free(&arena);
}

/* The same for the screen's lines of one kind. */
static void
write_lines(FILE *out, const struct screen *screen, enum screen_kind kind, const char *open, const char *close)
{
	struct arena arena = {0};

	write_text(out, screen_text(&arena, screen, kind), open, close);
	arena_free(&arena);
}

/* The row of a request leads to the step in which its node has got it, and so to the lines that ran. */
static void
write_handler(const struct explanation *e, FILE *out)
{
	const struct trace_message *request = e->finding.unanswered.request;
	const char *name = evidence_text(e->source, "handler");

	if (request == NULL || request->copies == 0 || transcript_entry(&e->transcript, request)->row == 0)
		return;
	fprintf(out, "<dt>Handler</dt><dd><a id=\"handler\" href=\"#row=%zu\">",
	    transcript_entry(&e->transcript, request)->row);
	write_text(out, *name != '\0' ? name : NULL, "", ": ");
	write_text(out, trace_name(e->transcript.trace, request->dest), "what ", " did with the request</a></dd>\n");
}

static void
write_place(const char *place, FILE *out)
{
	write_text(out, place != NULL && *place != '\0' ? place : NULL, " <span class=\"place\">", "</span>");
}

static void
write_need(const struct need *need, bool is_open, FILE *out)
{
	if (need->changes == NULL) {
		write_text(out, need->text, "<div>", "");
		write_place(need->place, out);
		fputs("</div>\n", out);
		return;
	}
	write_text(out, need->text, is_open ? "<details open><summary>" : "<details><summary>", "");
	write_place(need->place, out);
	fputs("</summary>\n", out);
	for (const struct explanation_change *change = need->changes; change != NULL; change = change->next) {
		write_text(out, change->text, "<div class=\"code change\">", "");
		write_place(change->place, out);
		fputs("</div>\n", out);
	}
	fputs("</details>\n", out);
}

/* Each fault or operation is an item, with its row and all its lines. */
static void
write_needs(const struct needs *needs, FILE *out)
{
	size_t changes = 0;

	if (needs->count == 0)
		return;
	for (size_t i = 0; i < needs->count; i++)
		for (const struct explanation_change *c = needs->items[i].changes; c != NULL; c = c->next)
			changes++;
	fputs("<dt>Needs</dt><dd><ol>", out);
	for (size_t i = 0; i < needs->count; i++) {
		const struct need *need = &needs->items[i];

		if (i == 0 || need[-1].row != need->row)
			fprintf(out, "<li><span>row %zu</span> <div>", need->row);
		write_need(need, changes <= CHANGES_OPEN, out);
		if (i + 1 == needs->count || need[1].row != need->row)
			fputs("</div></li>\n", out);
	}
	fputs("</ol></dd>\n", out);
}

static void
write_explanation(const struct recording *r, FILE *out)
{
	fputs("<div class=\"explanation\"><dl id=\"needs\">", out);
	write_needs(&r->explanation->needs, out);
	write_lines(out, r->screen, SCREEN_CAUSE, "<dt>Cause</dt><dd>", "</dd>\n");
	fputs("</dl><div id=\"finding\">", out);
	write_lines(out, r->screen, SCREEN_TITLE, "<h2>", "</h2>\n");
	fputs("<dl>\n", out);
	write_lines(out, r->screen, SCREEN_SEEN, "<dt>Actual</dt><dd>", "</dd>\n");
	write_lines(out, r->screen, SCREEN_EXPECTED, "<dt>Expected</dt><dd>", "</dd>\n");
	write_lines(out, r->screen, SCREEN_TRAIL, "<dt>Trail</dt><dd>", "</dd>\n");
	write_lines(out, r->screen, SCREEN_PRINTED, "<dt>Printed</dt><dd class=\"code printed\">", "</dd>\n");
	write_lines(out, r->screen, SCREEN_HINT, "<dt>Hint</dt><dd>", "</dd>\n");
	write_handler(r->explanation, out);
	fputs("</dl></div></div>\n", out);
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

/* The buttons are in the order of the rows in the page's data. */
static void
write_transcript(const struct recording *r, FILE *out)
{
	const struct explanation *e = recording_rows(r);
	struct arena arena = {0};
	size_t count, index = 0;
	const struct screen_line *lines = screen_lines(&arena, r->screen, &count);

	if (r->explanation != NULL)
		write_lines(out, r->screen, SCREEN_SOURCE, "<pre id=\"deciding\" class=\"code\">", "</pre>\n");
	fputs("<div id=\"evidence\">", out);
	write_lines(out, r->screen, SCREEN_EXTENT, "<p>", "</p>\n");
	fputs("<div id=\"transcript\" class=\"code\">\n", out);
	for (const struct screen_line *line = lines; line < lines + count; line++) {
		if (!screen_is_row(line->kind))
			continue;
		if (line->kind == SCREEN_CHANGE || line->kind == SCREEN_GAP) {
			fputs("<div class=\"change\">", out);
			write_row(&arena, line->text, out);
			fputs("</div>\n", out);
			continue;
		}
		fputs(line->kind == SCREEN_WITNESS ? "<button class=\"witness\"" : "<button", out);
		if (index < e->row_count && e->rows[index].shown != NULL &&
		    cycle_figure_number(e, e->rows[index].shown->number) > 0)
			fprintf(out, " data-name=\"T%zu\"", cycle_figure_number(e, e->rows[index].shown->number));
		putc('>', out);
		index++;
		write_row(&arena, line->text, out);
		fputs("</button>\n", out);
	}
	fputs("</div></div>\n", out);
	arena_free(&arena);
}

static void
write_figures(const struct recording *r, FILE *out)
{
	const struct summary summary = {.workload = r->workload, .results = r->results};
	struct arena arena = {0};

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
		if (strcmp(name, "workload") == 0 && verdict_of(r->results->items[i + 1]) == VERDICT_VALID)
			write_text(out, summary_measures(&arena, &summary), "", "");
		fputs("</td></tr>\n", out);
		buffer_free(&text);
	}
	fputs("</table></section>\n", out);
	arena_free(&arena);
}

static bool
has_file(const struct recording *r, const char *name)
{
	struct arena arena = {0};
	const bool has = r->folder != NULL && access(arena_printf(&arena, "%s/%s", r->folder, name), F_OK) == 0;

	arena_free(&arena);
	return has;
}

static const char *
subject_of(const struct recording *r)
{
	return r->workload != NULL ? r->workload->name : r->model;
}

static void
write_extent(const struct recording *r, const struct page_extent *extent, FILE *out)
{
	if (extent->messages < r->sent)
		fprintf(out, "<p>This page shows %zu of %" PRIu64 " messages, from %.3f s to %.3f s. %s</p>\n",
		    extent->messages, r->sent, (double)extent->from_ns / S_NS, (double)extent->to_ns / S_NS,
		    has_file(r, "messages.jsonl") ? "messages.jsonl has all of them." : "");
	if (extent->lacks_lines)
		fputs(
		    "<p>The nodes printed more than this page can hold. Some lines are missing, and states may be out "
		    "of date. node-logs/ has all lines.</p>\n",
		    out);
}

static void
write_head(const struct recording *r, FILE *out)
{
	fputs(head, out);
	markup_text(out, subject_of(r));
	fprintf(out, ": %s</title>\n<style>\n%s</style></head>\n", verdict_name(recording_verdict(r)), page_css);
}

/* The screen's commands may name the store's latest run. Those of a page must still mean its own run later. */
static void
write_commands(const struct recording *r, FILE *out)
{
	struct arena arena = {0};
	struct buffer command = {0};
	const char *repeat = r->command != NULL ? r->command : screen_text(&arena, r->screen, SCREEN_REPLAY);

	if (r->scenario != NULL) {
		options_scenario_command(r->scenario, NULL, &command);
		repeat = words_take(&arena, &command);
	}
	write_text(out, repeat, "<p id=\"repeat\">Repeat this run: <code>", "</code></p>\n");
	if (r->explanation != NULL && r->folder != NULL && screen_has(r->screen, SCREEN_DEBUG)) {
		own_command_begin(&command);
		shell_words_quote_all(&command, (const char *const[]){"debug", r->folder, NULL});
		write_text(out, words_take(&arena, &command), "<p id=\"debug\">Debug: <code>", "</code></p>\n");
	}
	arena_free(&arena);
}

/* A run of a store is in WORKLOAD/TIME, and a shrunk one may be in INDEX_SHRUNK/WORKLOAD/TIME. See page/store.js. */
static void
write_store_links(const struct recording *r, FILE *out)
{
	struct arena arena = {};
	const char *name = r->workload != NULL ? r->workload->name : NULL;
	bool is_nested;

	if (name == NULL || !has_file(r, "test.json"))
		return;
	is_nested = r->original_seed != NULL &&
		    fnmatch(arena_printf(&arena, "*/" INDEX_SHRUNK "/%s/*", name), r->folder, 0) == 0;
	write_text(out, name, "<nav id=\"store\" data-workload=\"", "\">" TWIN_PLACE);
	fprintf(out, " <a id=\"list\" href=\"%s../../index.html\">All runs</a></nav>", is_nested ? "../" : "");
	arena_free(&arena);
}

/* The parts are in the order of a terminal's screen. */
static void
write_first_screen(const struct recording *r, const struct page_extent *extent, FILE *out)
{
	const char *verdict = verdict_name(recording_verdict(r));
	struct arena arena = {0};

	fprintf(out, "<main data-verdict=\"%s\"%s><div class=\"summary\"><header><h1>", verdict,
	    r->explanation != NULL ? " class=\"explained\"" : "");
	markup_text(out, subject_of(r));
	if (r->program != NULL) {
		fputs(": ", out);
		markup_text(out, r->program);
	}
	fprintf(out, "</h1>\n<p class=\"verdict %s\">", verdict);
	markup_text(out, r->verdict);
	fputs("</p>", out);
	write_store_links(r, out);
	fputs("</header>\n", out);
	if (recording_verdict(r) == VERDICT_VALID)
		write_text(out, record_warnings_of(&arena, r->results), "<div id=\"warnings\">", "</div>\n");
	write_text(out, r->figures, "<div id=\"figures\">", "</div>\n");
	if (r->explanation != NULL)
		write_lines(out, r->screen, SCREEN_CAVEAT, "<div id=\"caveat\">", "</div>\n");
	if (recording_rows(r) != NULL)
		write_transcript(r, out);
	if (r->explanation != NULL) {
		cycle_figure_write(r->explanation, out);
		if (r->trace->message_count == 0)
			history_figure_write(r->explanation, out);
		write_explanation(r, out);
	}
	write_commands(r, out);
	write_extent(r, extent, out);
	fprintf(out, "</div>\n%s</main>\n", page_html);
	arena_free(&arena);
}

/* Copies a picture that was drawn for its own file. Returns false if there is none. */
static bool
copy_drawn(const struct scene *scene, const char *name, const char *suffix, FILE *out)
{
	struct buffer path = {}, text = {};
	bool is_there;

	if (scene->drawn_in == NULL)
		return false;
	buffer_printf(&path, "%s/%s%s", scene->drawn_in, name, suffix);
	if ((is_there = file_read(&text, buffer_string(&path), FILE_READ_ALL)))
		fwrite(text.bytes, 1, text.length, out);
	buffer_free(&path);
	buffer_free(&text);
	return is_there;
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
		if (!copy_drawn(scene, picture->name, ".svg", out))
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
write_link(const struct recording *r, const char *name, FILE *out)
{
	if (has_file(r, name)) {
		write_text(out, name, "<a href=\"", "\">");
		write_text(out, name, "", "</a>\n");
	}
}

/* Elle's folder has each kind of cycle as a text, and as a picture where Graphviz is installed. */
static void
write_files(const struct recording *r, FILE *out)
{
	const struct value *anomalies = evidence_field(value_get(r->results, "workload"), "anomalies");
	struct arena arena = {0};

	if (anomalies->type != VALUE_MAP && !has_file(r, files[0]))
		return;
	fputs("<section id=\"files\"><h2>Files</h2>\n<p>", out);
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++)
		write_link(r, files[i], out);
	for (size_t i = 0; anomalies->type == VALUE_MAP && i < anomalies->count; i += 2) {
		write_link(r, arena_printf(&arena, "elle/%s.svg", evidence_name(anomalies->items[i])), out);
		write_link(r, arena_printf(&arena, "elle/%s.txt", evidence_name(anomalies->items[i])), out);
	}
	fputs("</p></section>\n", out);
	arena_free(&arena);
}

static void
write_charts(const struct scene *scene, FILE *out)
{
	const struct history *history = scene->recording->history;

	for (size_t i = 0; i < history->count; i++)
		if (history->ops[i].time < 0)
			return;
	fputs("<section id=\"charts\"><h2>Latency and throughput</h2>\n", out);
	for (size_t i = 0; i < CHART_FILES; i++)
		if (!copy_drawn(scene, chart_files[i].names[PICTURE_SVG], "", out))
			chart_files[i].draw(history, PICTURE_SVG, out);
	fputs("</section>\n", out);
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
	write_figures(r, out);
	write_costs(r->costs, out);
	write_pictures(scene, out);
	write_charts(scene, out);
	if (r->folder != NULL)
		write_files(r, out);
	fputs("<script type=\"application/json\" id=\"run\">", out);
	markup_json(out, &json);
	fprintf(out, "</script>\n<script>\n%s</script>\n</body></html>\n", page_js);
	buffer_free(&json);
}

bool
page_is_in(const char *path)
{
	struct buffer text = {0};
	const bool is_page =
	    file_is_regular(path) && file_read(&text, path, strlen(head)) && strcmp(buffer_string(&text), head) == 0;

	buffer_free(&text);
	return is_page;
}

/* Puts a link into the page of a folder, if there is one. */
static bool
add_link(struct arena *arena, const char *folder, const char *link, struct buffer *error)
{
	struct buffer text = {};
	const char *place;
	bool is_done = true;

	if (file_read(&text, arena_printf(arena, "%s/report.html", folder), FILE_READ_ALL) &&
	    (place = strstr(buffer_string(&text), TWIN_PLACE)) != NULL)
		is_done = output_text(folder, "report.html",
		    arena_printf(
			arena, "%.*s%s%s", (int)(place - text.bytes), text.bytes, link, place + strlen(TWIN_PLACE)),
		    error);
	buffer_free(&text);
	return is_done;
}

/* Only the original gets a symbolic link, since a second one would make a cycle. */
bool
page_link_shrunk(const char *store, const char *original, const char *shrunk, struct buffer *error)
{
	struct arena arena = {};
	const char *folder = arena_printf(&arena, "%s/%s", store, original);
	const bool is_done =
	    output_link(arena_printf(&arena, "%s/shrunk", folder),
		arena_printf(&arena, "../../" INDEX_SHRUNK "/%s", shrunk), error) &&
	    add_link(&arena, folder, "<a id=\"shrunk\" href=\"shrunk/report.html\">The shrunk run</a>", error) &&
	    add_link(&arena, arena_printf(&arena, "%s/" INDEX_SHRUNK "/%s", store, shrunk),
		arena_printf(
		    &arena, "<a id=\"original\" href=\"../../../%s/report.html\">The original run</a>", original),
		error);

	arena_free(&arena);
	return is_done;
}
