// A g-set for .NET, with a handler in a task for each message. Its gossip shows the time, random numbers and hashes.
using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Text.RegularExpressions;
using System.Threading;
using System.Threading.Tasks;

var elements = new HashSet<string>();

Thread.GetCurrentProcessorId(); // the first call times getcpu(2) in a loop
Thread.SpinWait(1);             // and after this one the runtime times the pause instruction
while (Console.ReadLine() is string line)
    _ = Task.Run(() => Handle(line));

static string Field(string line, string name) =>
    Regex.Match(line, $"\"{name}\": *(\\[.*?\\]|[^,}}]*)").Groups[1].Value.Trim('[', ']');

static void Send(string src, string dest, string body) =>
    Console.WriteLine($"{{\"src\":{src},\"dest\":{dest},\"body\":{{{body}}}}}");

string All()
{
    lock (elements)
        return $"[{string.Join(',', elements)}]";
}

async Task Gossip(string me, string[] nodes)
{
    while (true) {
        await Task.Delay(200);
        var noise = $"{DateTime.UtcNow.Ticks} {Stopwatch.GetTimestamp()} {Guid.NewGuid()} {me.GetHashCode()}";
        Send(me, nodes[Random.Shared.Next(nodes.Length)], $"\"type\":\"gossip\",\"elements\":{All()},\"noise\":\"{noise}\"");
    }
}

void Handle(string line)
{
    string me = Field(line, "dest"), type = Field(line, "type").Trim('"'), id = Field(line, "msg_id");

    lock (elements)
        elements.UnionWith(Field(line, "elements?").Split(',', StringSplitOptions.RemoveEmptyEntries));
    if (type == "init")
        _ = Gossip(me, Field(line, "node_ids").Split(','));
    if (id != "")
        Send(me, Field(line, "src"), $"\"type\":\"{type}_ok\",\"in_reply_to\":{id}" + (type == "read" ? $",\"value\":{All()}" : ""));
}
