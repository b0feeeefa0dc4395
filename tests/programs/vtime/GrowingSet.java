// A g-set with an executor. Its gossip shows the time, random numbers and identity hashes.
import java.io.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.regex.*;

public class GrowingSet {
    static final Set<String> elements = ConcurrentHashMap.newKeySet();

    /** The value of a key in compact JSON, without quotes and brackets. */
    static String field(String line, String key) {
        Matcher match = Pattern.compile("\"" + key + "\":(\\[[^]]*|[^,}]*)").matcher(line);
        return match.find() ? match.group(1).replace("\"", "").replace("[", "") : "";
    }

    static void send(String src, String dest, String body) {
        System.out.println(("{'src':'" + src + "','dest':'" + dest + "','body':{" + body + "}}").replace('\'', '"'));
    }

    static void gossip(String me, String[] nodes) {
        send(me, nodes[new Random().nextInt(nodes.length)], "'type':'gossip','elements':[" + String.join(",", elements)
            + "],'noise':'" + System.nanoTime() + new Object() + UUID.randomUUID() + "'");
    }

    public static void main(String[] args) {
        new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> {
            String me = field(line, "dest"), type = field(line, "type"), news = field(line, "elements?");
            if (!news.isEmpty())
                Collections.addAll(elements, news.split(","));
            if (type.equals("init"))
                Executors.newScheduledThreadPool(2).scheduleAtFixedRate(
                    () -> gossip(me, field(line, "node_ids").split(",")), 200, 200, TimeUnit.MILLISECONDS);
            if (!type.equals("gossip"))
                send(me, field(line, "src"), "'type':'" + type + "_ok','in_reply_to':" + field(line, "msg_id")
                    + (type.equals("read") ? ",'value':" + elements : ""));
        });
        System.exit(0);
    }
}
