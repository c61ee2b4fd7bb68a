/** What {@code tools/benchmarks/dns/run} needs beside shell: the members that own the services. */
@NullMarked
package io.paceline.benchmarks.dns;

import org.jspecify.annotations.NullMarked;
