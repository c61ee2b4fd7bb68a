/**
 * The programs that the benchmark starts, each in a separate process. They are written as a user
 * would write them: default settings, no sleeps and no retries. Each prints {@code ready for calls}
 * when it has started, and every server responds with its port.
 */
@NullMarked
package io.paceline.benchmarks.calls.apps;

import org.jspecify.annotations.NullMarked;
