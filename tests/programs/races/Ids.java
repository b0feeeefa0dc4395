import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/** Unique ids from a counter, with a pool of threads. The argument is as for ids.go. */
public class Ids {
    static String mode;
    static int count;
    static final Object counting = new Object();
    static final AtomicInteger requests = new AtomicInteger();
    static final Map<String, Semaphore> waiting = new ConcurrentHashMap<>();

    /** Returns a string or a number from a line of JSON without blanks, or null. */
    static String field(String line, String name) {
        int from = line.indexOf("\"" + name + "\":");
        if (from < 0) return null;
        from += name.length() + 3;
        int to = from;
        while (line.charAt(to) != ',' && line.charAt(to) != '}') to++;
        return line.substring(from, to).replace("\"", "");
    }

    static void send(String src, String dest, String body) {
        System.out.println("{\"src\":\"" + src + "\",\"dest\":\"" + dest + "\",\"body\":{" + body + "}}");
    }

    static void ask(String me) {
        String id = Integer.toString(requests.incrementAndGet());
        Semaphore reply = new Semaphore(0);
        waiting.put(id, reply);
        send(me, "lin-kv", "\"type\":\"read\",\"key\":0,\"msg_id\":" + id);
        reply.acquireUninterruptibly();
    }

    static int next(String me) {
        int n;
        synchronized (counting) {
            n = count;
            if (mode.equals("right")) {
                System.err.println("handing out " + n);
                count = n + 1;
                return n;
            }
        }
        if (mode.equals("log")) System.err.println("handing out " + n);
        if (mode.equals("rpc")) ask(me);
        synchronized (counting) {
            count = n + 1;
        }
        return n;
    }

    static void serve(String line) {
        String me = field(line, "dest"), type = field(line, "type"), answered = field(line, "in_reply_to");
        if (answered != null) {
            waiting.get(answered).release();
            return;
        }
        String id = type.equals("generate") ? ",\"id\":\"" + me + "-" + next(me) + "\"" : "";
        send(me, field(line, "src"), "\"type\":\"" + type + "_ok\",\"in_reply_to\":" + field(line, "msg_id") + id);
    }

    public static void main(String[] args) {
        mode = args[0];
        ExecutorService pool = Executors.newCachedThreadPool();
        new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> pool.execute(() -> serve(line)));
    }
}
