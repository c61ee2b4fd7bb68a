/**
 * Building blocks for DNS responses: service names, records and response sections.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.dns.internal.records;

import org.jspecify.annotations.NullMarked;
