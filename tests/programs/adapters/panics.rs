// An echo node that panics in a cluster of one, and in another place at its fifth request.
use std::io::BufRead;

fn main() {
    let mut count = 0;
    for line in std::io::stdin().lock().lines().map(Result::unwrap) {
        let before = |end: char, key: &str| {
            let rest = line.split(key).nth(1).unwrap();
            rest.split([end, '}']).next().unwrap().to_string()
        };
        let mut answer = String::from(r#""type":"init_ok""#);
        if count == 0 {
            assert!(before(']', r#""node_ids":"#).contains(','), "out of luck");
        } else {
            assert!(count < 5, "out of luck"); // LATE
            answer = format!(r#""type":"echo_ok","echo":{}"#, before(',', r#""echo":"#));
        }
        count += 1;
        let (src, dest) = (before(',', r#""dest":"#), before(',', r#""src":"#));
        let id = before(',', r#""msg_id":"#);
        println!(r#"{{"src":{src},"dest":{dest},"body":{{{answer},"in_reply_to":{id}}}}}"#);
    }
}
