/** The members that own the services for {@code tools/benchmarks/dns/run}. */
@NullMarked
package io.paceline.benchmarks.dns;

import org.jspecify.annotations.NullMarked;
