//! Unique ids from a counter, with a thread for each message. The argument is as for ids.go. With "spin" the lock is a
//! loop without system calls, which is wasteful but right.
use std::io::BufRead;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{channel, Sender};
use std::sync::Mutex;

static COUNT: Mutex<u64> = Mutex::new(0);
static WAITING: Mutex<Vec<Sender<()>>> = Mutex::new(Vec::new());
static TAKEN: AtomicBool = AtomicBool::new(false);

/// Returns a string or a number from a line of JSON without blanks.
fn field<'a>(line: &'a str, name: &str) -> Option<&'a str> {
    let (_, rest) = line.split_once(&format!("\"{name}\":"))?;
    Some(rest.split(&[',', '}'][..]).next()?.trim_matches('"'))
}

fn send(src: &str, dest: &str, body: String) {
    println!(r#"{{"src":"{src}","dest":"{dest}","body":{{{body}}}}}"#);
}

fn ask(me: &str) {
    let (sender, reply) = channel();
    let id = {
        let mut waiting = WAITING.lock().unwrap();
        waiting.push(sender);
        waiting.len()
    };
    send(me, "lin-kv", format!(r#""type":"read","key":0,"msg_id":{id}"#));
    reply.recv().unwrap();
}

fn next(mode: &str, me: &str) -> u64 {
    if mode == "right" {
        let mut count = COUNT.lock().unwrap();
        eprintln!("handing out {count}");
        *count += 1;
        return *count;
    }
    if mode == "spin" {
        while TAKEN.swap(true, Ordering::Acquire) {}
        let n = next("log", me);
        TAKEN.store(false, Ordering::Release);
        return n;
    }
    let n = *COUNT.lock().unwrap();
    match mode {
        "log" => eprintln!("handing out {n}"),
        "rpc" => ask(me),
        _ => {}
    }
    *COUNT.lock().unwrap() = n + 1;
    n
}

fn serve(mode: &str, line: &str) -> Option<()> {
    if let Some(id) = field(line, "in_reply_to") {
        return WAITING.lock().unwrap()[id.parse::<usize>().ok()? - 1].send(()).ok();
    }
    let (me, kind) = (field(line, "dest")?, field(line, "type")?);
    let mut body = format!(r#""type":"{kind}_ok","in_reply_to":{}"#, field(line, "msg_id")?);
    if kind == "generate" {
        body += &format!(r#","id":"{me}-{}""#, next(mode, me));
    }
    send(me, field(line, "src")?, body);
    Some(())
}

fn main() {
    for line in std::io::stdin().lock().lines() {
        std::thread::spawn(move || serve(&std::env::args().nth(1)?, &line.ok()?));
    }
}
