package io.paceline.dns;

/**
 * The counters of a server since its start.
 *
 * @param udpQueries messages received over UDP
 * @param tcpQueries messages received over TCP
 * @param fromCache responses built from cached records
 * @param dropped messages ignored because they were too short or were responses
 * @param malformed FORMERR responses
 * @param refused REFUSED responses: the name is outside the zones, or the class is not IN
 * @param noSuchName NXDOMAIN responses
 * @param truncated responses that were truncated to fit
 * @param rateLimited responses dropped or emptied by the rate limit
 * @param forwarded queries forwarded to recursors
 * @param stale responses, including SERVFAIL, sent while the catalog's source was unreachable
 * @param failures SERVFAIL responses after an internal error; anything but 0 is a bug
 * @param connections accepted TCP connections
 * @param connectionsRefused TCP connections rejected by a limit
 * @param connectionsTimedOut TCP connections closed by the idle timeout
 */
public record DnsStatistics(
    long udpQueries,
    long tcpQueries,
    long fromCache,
    long dropped,
    long malformed,
    long refused,
    long noSuchName,
    long truncated,
    long rateLimited,
    long forwarded,
    long stale,
    long failures,
    long connections,
    long connectionsRefused,
    long connectionsTimedOut) {}
