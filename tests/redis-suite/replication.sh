# Adapts the copy of the suite in $folder to servers that replicate without a child process. run.sh reads this file.

# A test's first server is the outer one, which is the master in most units. In the places 'outer' and 'inner' the others are redis-server.
sed -i '/^proc spawn_server /a set ::env(NESTING) [expr {[llength $::servers] ? "inner" : "outer"}]' "$folder/tests/support/server.tcl"

# These settings choose how redis-server moves a snapshot and treats a failed command. RaftNode has one way, and refuses them.
sed -i -E 's/^( *)(.* config set (repl-diskless-[a-z-]+|propagation-error-behavior) [^;]*)$/\1catch {\2}/' \
  "$folder"/tests/integration/replication*.tcl
sed -i '/config set repl-diskless-sync/d' "$folder/tests/integration/redis-cli.tcl"

# These tests only need a server in the role of a replica. Another program may listen at their ports, and port 0 is never dialled.
sed -i -E 's/replicaof (127.0.0.1 1|localhost 9999|localhsot 0)$/replicaof 127.0.0.1 0/' "$folder"/tests/unit/{multi,scripting,functions}.tcl

# Two of the four combinations of the diskless settings cover each way of redis-server, and RaftNode's one.
sed -i -E 's/foreach sdl \{disabled swapdb\}/foreach sdl [expr {$mdl ? "swapdb" : "disabled"}]/' "$folder"/tests/integration/replication*.tcl

# These blocks need a master whose child process can be slowed down or watched, also between their tests. not-expected.txt names the tests.
sed -i '423s/repl /repl fork /; 519s/repl /repl fork /; 821s/repl /repl fork /; 1210s/repl /repl fork /' \
  "$folder/tests/integration/replication.tcl"
sed -i '/^start_server {tags/s/repl /repl inner-fork /' "$folder/tests/integration/replication-buffer.tcl"

# These lines know the words of redis-server's log. The rest of their tests runs.
sed -i 's/Unable to AUTH to MASTER/WRONGPASS/' "$folder/tests/unit/auth.tcl"
sed -i '/count_log_message/d' "$folder/tests/integration/failover.tcl"
sed -i '/asks for synchronization but with a wrong offset/d' "$folder/tests/integration/replication.tcl"
