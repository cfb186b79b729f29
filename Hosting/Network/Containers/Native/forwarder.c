// Accepts TCP connections inside a container and forwards them to another container or to the AppHost.
//
//   forwarder FILE COMMAND...     forwards in the background, and replaces itself with the command
//   forwarder FILE                forwards in the background, and exits as soon as the ports are open
//   forwarder FILE --foreground   forwards until it receives SIGTERM
//   forwarder FILE --wait         exits as soon as no forwarder is running, or after MAX_WAIT_SECONDS
//
// Each line of FILE is one of the following:
//
//   address IP          The IPv4 address of the routes that follow. It is added to the loopback interface if it isn't local.
//   route PORT HOST     Forwards the port to the same port on the host.
//   route PORT          Forwards the port through the tunnel.
//   tunnel PORT TOKEN   Accepts tunnel connections on this published port.
//
// A container can't connect to the host's loopback address on every engine, so the AppHost opens the tunnel connections in advance and
// sends the token on each. To use one, the forwarder sends the destination port (two bytes) and the caller's IPv4 address (four bytes),
// both big-endian, and waits for '+'.
//
// The program is linked statically, so it runs in any Linux image. Run build.sh after changing this file.

#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <unistd.h>

enum {
    MAX_ROUTES = 4096,              // Several topologies of 200 nodes, with three ports each.
    MAX_CONNECTIONS = 4096,         // Each connection has a thread. Additional connections are reset.
    BUFFER_BYTES = 64 * 1024,       // For each direction of a connection. Only the pages that are used take memory.
    STACK_BYTES = 256 * 1024,       // Holds both buffers.
    TOKEN_BYTES = 32,
    CONNECT_TIMEOUT_SECONDS = 5,    // Also limits each step of the tunnel handshake.
    TUNNEL_TIMEOUT_SECONDS = 10,    // The AppHost opens the tunnel only after the engine reports that the container is running.
    MAX_WAIT_SECONDS = 600,         // Ends a wait that an AppHost left behind in a persistent container.
    ACCEPT_RETRY_MICROSECONDS = 100 * 1000,
};

struct route {
    int port;
    char *host; // NULL for the tunnel.
};

struct connection {
    int caller;
    const struct route *route;
};

// One direction of a connection. The bytes from start to end have been read but not yet written.
struct direction {
    ssize_t start, end;
    bool is_closed;
};

// Lets a test detect executables that weren't rebuilt after a change to this file.
static const char source_hash[] = SOURCE_HASH;

static struct route routes[MAX_ROUTES];
static struct pollfd listeners[MAX_ROUTES];
static int route_count;
static int tunnel = -1;
static char token[TOKEN_BYTES + 1];
static atomic_int connection_count;

static _Noreturn void fail(const char *action, const char *subject) {
    fprintf(stderr, "forwarder: can't %s %s: %s\n", action, subject, strerror(errno));
    exit(1);
}

static void set_timeout(int socket, int seconds) {
    struct timeval timeout = {.tv_sec = seconds};
    setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
    setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
}

static void reset(int socket) {
    setsockopt(socket, SOL_SOCKET, SO_LINGER, &(struct linger){.l_onoff = 1}, sizeof(struct linger));
    close(socket);
}

static int listen_on(in_addr_t address, const char *port, int flags) {
    struct sockaddr_in local = {.sin_family = AF_INET, .sin_addr.s_addr = address, .sin_port = htons(atoi(port))};
    int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | flags, 0);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (bind(listener, (struct sockaddr *)&local, sizeof local) != 0 || listen(listener, SOMAXCONN) != 0) {
        fail("listen on port", port);
    }
    return listener;
}

// Adds an address to the loopback interface, which requires the NET_ADMIN capability.
static void make_local(const char *address) {
    struct ifreq request = {.ifr_name = "lo:1"};
    struct sockaddr_in *value = (struct sockaddr_in *)&request.ifr_addr;
    int control = socket(AF_INET, SOCK_DGRAM, 0);
    *value = (struct sockaddr_in){.sin_family = AF_INET, .sin_addr.s_addr = inet_addr(address)};
    bool is_added = ioctl(control, SIOCSIFADDR, &request) == 0;
    value->sin_addr.s_addr = INADDR_BROADCAST;
    if (!is_added || ioctl(control, SIOCSIFNETMASK, &request) != 0) {
        fail("add the announced address", address);
    }
    close(control);
}

static void open_ports(FILE *file) {
    in_addr_t address = htonl(INADDR_LOOPBACK);
    char line[512], kind[16], first[16], second[256];
    while (fgets(line, sizeof line, file)) {
        int fields = sscanf(line, "%15s %15s %255s", kind, first, second);
        if (fields == 2 && strcmp(kind, "address") == 0) {
            address = inet_addr(first);
            if (address != INADDR_ANY && ntohl(address) >> IN_CLASSA_NSHIFT != IN_LOOPBACKNET) {
                make_local(first);
            }
        } else if (fields >= 2 && strcmp(kind, "route") == 0 && route_count < MAX_ROUTES) {
            routes[route_count] = (struct route){atoi(first), fields == 3 ? strdup(second) : NULL};
            listeners[route_count++] = (struct pollfd){.fd = listen_on(address, first, SOCK_NONBLOCK), .events = POLLIN};
        } else if (fields == 3 && strcmp(kind, "tunnel") == 0 && strlen(second) == TOKEN_BYTES) {
            strcpy(token, second);
            tunnel = listen_on(INADDR_ANY, first, 0);
            set_timeout(tunnel, TUNNEL_TIMEOUT_SECONDS);
        } else {
            errno = route_count < MAX_ROUTES ? EINVAL : E2BIG;
            fail("read a line that starts with", fields > 0 ? kind : "a line break");
        }
    }
}

// Looks the host up for every connection, because a container gets a new address when it's restarted.
static int connect_to(const struct route *route) {
    struct addrinfo *found;
    if (getaddrinfo(route->host, NULL, &(struct addrinfo){.ai_family = AF_INET, .ai_socktype = SOCK_STREAM}, &found) != 0) {
        return -1;
    }
    ((struct sockaddr_in *)found->ai_addr)->sin_port = htons(route->port);
    int peer = socket(AF_INET, SOCK_STREAM, 0);
    set_timeout(peer, CONNECT_TIMEOUT_SECONDS);
    if (connect(peer, found->ai_addr, found->ai_addrlen) != 0) {
        close(peer);
        peer = -1;
    }
    freeaddrinfo(found);
    return peer;
}

// Takes an idle tunnel connection from the accept queue. The token keeps other callers from receiving this container's traffic.
static int take_tunnel(const struct connection *connection) {
    struct sockaddr_in caller = {0};
    getpeername(connection->caller, (struct sockaddr *)&caller, &(socklen_t){sizeof caller});
    struct __attribute__((packed)) {
        uint16_t port;
        in_addr_t address;
    } header = {htons(connection->route->port), caller.sin_addr.s_addr};
    int peer;
    while ((peer = accept(tunnel, NULL, NULL)) >= 0) {
        char received[TOKEN_BYTES];
        set_timeout(peer, CONNECT_TIMEOUT_SECONDS);
        if (recv(peer, received, TOKEN_BYTES, MSG_WAITALL) == TOKEN_BYTES && memcmp(received, token, TOKEN_BYTES) == 0
            && send(peer, &header, sizeof header, MSG_NOSIGNAL) == sizeof header
            && recv(peer, received, 1, 0) == 1 && received[0] == '+') {
            break;
        }
        close(peer);
    }
    return peer;
}

static bool wants_input(const struct direction *direction) {
    return direction->start == direction->end && !direction->is_closed;
}

// Reads if the buffer is empty, and then writes as much as the receiver accepts. Returns false if either side has failed.
static bool advance(struct direction *direction, char *buffer, const struct pollfd *from, int to) {
    if (wants_input(direction) && from->revents != 0) {
        ssize_t count = recv(from->fd, buffer, BUFFER_BYTES, MSG_DONTWAIT);
        if (count < 0) {
            return errno == EAGAIN;
        }
        *direction = (struct direction){.end = count, .is_closed = count == 0};
        if (direction->is_closed) {
            shutdown(to, SHUT_WR);
        }
    }
    if (direction->start < direction->end) {
        ssize_t count = send(to, buffer + direction->start, direction->end - direction->start, MSG_DONTWAIT | MSG_NOSIGNAL);
        if (count < 0) {
            return errno == EAGAIN;
        }
        direction->start += count;
    }
    return true;
}

// Copies in both directions until both sides have closed. Returns false if either side resets the connection.
static bool copy(const int sockets[2]) {
    char buffers[2][BUFFER_BYTES];
    struct direction directions[2] = {0};
    for (int i = 0; i < 2; i++) {
        setsockopt(sockets[i], IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    }
    while (!directions[0].is_closed || !directions[1].is_closed) {
        struct pollfd waits[2];
        for (int i = 0; i < 2; i++) {
            const struct direction *output = &directions[1 - i];
            short events = (wants_input(&directions[i]) ? POLLIN : 0) | (output->start < output->end ? POLLOUT : 0);
            // Leave out a socket with nothing to wait for, because poll would report its hangup continuously.
            waits[i] = (struct pollfd){.fd = events != 0 ? sockets[i] : -1, .events = events};
        }
        poll(waits, 2, -1);
        for (int i = 0; i < 2; i++) {
            if (!advance(&directions[i], buffers[i], &waits[i], sockets[1 - i])) {
                return false;
            }
        }
    }
    return true;
}

static void *serve(void *argument) {
    struct connection *connection = argument;
    int sockets[2] = {connection->caller, connection->route->host ? connect_to(connection->route) : take_tunnel(connection)};
    bool is_complete = sockets[1] >= 0 && copy(sockets);
    for (int i = 0; i < 2; i++) {
        is_complete ? (void)close(sockets[i]) : reset(sockets[i]);
    }
    free(connection);
    connection_count--;
    return NULL;
}

static void accept_one(int listener, const struct route *route, const pthread_attr_t *attributes) {
    int caller = accept(listener, NULL, NULL);
    if (caller < 0) {
        usleep(errno == EAGAIN ? 0 : ACCEPT_RETRY_MICROSECONDS);
        return;
    }
    pthread_t thread;
    struct connection *connection = malloc(sizeof *connection);
    if (connection) {
        *connection = (struct connection){caller, route};
    }
    if (++connection_count > MAX_CONNECTIONS || !connection || pthread_create(&thread, attributes, serve, connection) != 0) {
        reset(caller);
        free(connection);
        connection_count--;
    }
}

static _Noreturn void run(void) {
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
    pthread_attr_setstacksize(&attributes, STACK_BYTES);
    while (true) {
        poll(listeners, route_count, -1);
        for (int i = 0; i < route_count; i++) {
            if (listeners[i].revents != 0) {
                accept_one(listeners[i].fd, &routes[i], &attributes);
            }
        }
    }
}

static void exit_on_signal(int number) {
    (void)number;
    _exit(0);
}

int main(int count, char **arguments) {
    if (count < 2) {
        fprintf(stderr, "Usage: forwarder FILE [--foreground | --wait | COMMAND...]\nSource: %s\n", source_hash);
        return 2;
    }

    FILE *file = fopen(arguments[1], "re");
    if (!file) {
        fail("open", arguments[1]);
    }

    if (count == 3 && strcmp(arguments[2], "--wait") == 0) {
        alarm(MAX_WAIT_SECONDS);
        return flock(fileno(file), LOCK_SH) != 0;
    }

    // The background process keeps this lock, so starting the forwarder twice has no effect.
    if (flock(fileno(file), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK && count == 2) {
        return 0;
    }

    struct rlimit files;
    if (getrlimit(RLIMIT_NOFILE, &files) == 0) {
        setrlimit(RLIMIT_NOFILE, &(struct rlimit){files.rlim_max, files.rlim_max});
    }

    open_ports(file);
    if (count == 3 && strcmp(arguments[2], "--foreground") == 0) {
        // Process 1 receives only the signals that it handles.
        signal(SIGTERM, exit_on_signal);
        run();
    }

    pid_t child = fork();
    if (child < 0) {
        fail("start", "the background process");
    }
    if (child == 0) {
        // Detach from the standard streams, because the engine waits for them to close.
        int null = open("/dev/null", O_RDWR);
        for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; stream++) {
            dup2(null, stream);
        }
        setsid();
        run();
    }

    // The server replaces this process, so it is process 1 and receives the engine's signals.
    if (count > 2) {
        execvp(arguments[2], arguments + 2);
        fail("run", arguments[2]);
    }
    return 0;
}
