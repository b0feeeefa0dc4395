#!/usr/bin/env escript
%% A g-set in Erlang, with a process that reads and one that has the set. Its gossip shows the time and random numbers.

main(_) ->
    Server = self(),
    spawn_link(fun() -> read(Server) end),
    serve([]).

read(Server) ->
    case io:get_line("") of
        eof -> halt();
        Line -> Server ! {line, Line}, read(Server)
    end.

field(Line, Name) ->
    case re:run(Line, ["\"", Name, "\": *(\\[.*?\\]|[^,}]*)"], [{capture, [1], list}]) of
        {match, [Text]} -> string:lexemes(Text, "[], ");
        nomatch -> []
    end.

list(Elements) -> ["[", lists:join(",", Elements), "]"].

send(Src, Dest, Body) -> io:put_chars(["{\"src\":", Src, ",\"dest\":", Dest, ",\"body\":{", Body, "}}\n"]).

serve(Elements) ->
    receive
        {line, Line} ->
            reply(Line, string:trim(field(Line, "type"), both, "\""), Elements),
            serve(lists:usort(field(Line, "elements?") ++ Elements));
        {gossip, Me, Nodes} ->
            Noise = io_lib:format("[~b,~b]", [os:system_time(), erlang:monotonic_time()]),
            Peer = lists:nth(rand:uniform(length(Nodes)), Nodes),
            send(Me, Peer, ["\"type\":\"gossip\",\"elements\":", list(Elements), ",\"noise\":", Noise]),
            serve(Elements)
    end.

reply(Line, Type, Elements) ->
    Me = field(Line, "dest"),
    Answer = fun(More) ->
        send(Me, field(Line, "src"), ["\"type\":\"", Type, "_ok\",\"in_reply_to\":", field(Line, "msg_id"), More])
    end,
    case lists:flatten(Type) of
        "init" -> timer:send_interval(200, {gossip, Me, field(Line, "node_ids")}), Answer("");
        "add" -> Answer("");
        "read" -> Answer([",\"value\":", list(Elements)]);
        "gossip" -> ok
    end.
