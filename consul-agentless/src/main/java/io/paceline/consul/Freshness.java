package io.paceline.consul;

import java.time.Duration;
import java.util.Optional;

/**
 * How stale the view of a service may be.
 *
 * @param known whether any response has arrived; until then the view is empty
 * @param age the time since the last response plus the server's lag at that time. Without changes
 *     it grows to about a minute, the duration of a blocking query
 * @param stale whether {@code maxStale} is exceeded, because the servers are unreachable or have no
 *     contact with a leader
 * @param problem the error of the last attempt, if it failed
 */
public record Freshness(boolean known, Duration age, boolean stale, Optional<String> problem) {}
