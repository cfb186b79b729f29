# Patches the copy of the Redis test suite in $folder for RaftNode, which replicates without forking. Sourced by ./run.

# Set NESTING to 'outer' for a test's first server, which is usually the master, and to 'inner' for the others. With --on outer or --on
# inner, only the matching servers run RaftNode, and the rest run redis-server.
sed -i '/^proc spawn_server /a set ::env(NESTING) [expr {[llength $::servers] ? "inner" : "outer"}]' "$folder/tests/support/server.tcl"

# These settings control how redis-server transfers snapshots and handles replication errors. RaftNode rejects them, so ignore the error.
sed -i -E 's/^( *)(.* config set (repl-diskless-[a-z-]+|propagation-error-behavior) [^;]*)$/\1catch {\2}/' \
  "$folder"/tests/integration/replication*.tcl
sed -i '/config set repl-diskless-sync/d' "$folder/tests/integration/redis-cli.tcl"

# These tests only need the server to be a replica. Use port 0, which RaftNode never connects to, because another process could be listening
# on the original ports.
sed -i -E 's/replicaof (127.0.0.1 1|localhost 9999|localhsot 0)$/replicaof 127.0.0.1 0/' "$folder"/tests/unit/{multi,scripting,functions}.tcl

# Run only two of the four combinations of the diskless settings. Together they still cover each value of both settings.
sed -i -E 's/foreach sdl \{disabled swapdb\}/foreach sdl [expr {$mdl ? "swapdb" : "disabled"}]/' "$folder"/tests/integration/replication*.tcl

# Tag the blocks that slow down or monitor the master's child process, so that ./run can skip them. They also do that between tests, so
# skipping individual tests isn't enough. not-expected.txt lists the affected tests.
sed -i '423s/repl /repl fork /; 519s/repl /repl fork /; 821s/repl /repl fork /; 1210s/repl /repl fork /' \
  "$folder/tests/integration/replication.tcl"
sed -i '/^start_server {tags/s/repl /repl inner-fork /' "$folder/tests/integration/replication-buffer.tcl"

# Patch or remove the assertions that depend on redis-server's log messages. The rest of each test still runs.
sed -i 's/Unable to AUTH to MASTER/WRONGPASS/' "$folder/tests/unit/auth.tcl"
sed -i '/count_log_message/d' "$folder/tests/integration/failover.tcl"
sed -i '/asks for synchronization but with a wrong offset/d' "$folder/tests/integration/replication.tcl"
