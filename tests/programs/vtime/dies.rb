#!/usr/bin/env ruby
# An echo node with a thread that raises while others sleep. On its way out Ruby polls a descriptor that is always ready.
require 'json'

$stdout.sync = true
Thread.abort_on_exception = true
[0.1, 0.13].each { |seconds| Thread.new { loop { sleep seconds } } }
Thread.new do
  sleep 0.55
  raise 'the real cause'
end
$stdin.each_line do |line|
  message = JSON.parse(line)
  body = message['body'].merge('type' => "#{message['body']['type']}_ok", 'in_reply_to' => message['body']['msg_id'])
  puts({ src: message['dest'], dest: message['src'], body: body }.to_json)
end
