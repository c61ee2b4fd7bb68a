/** Building blocks for DNS responses: service names, records and response sections. */
@NullMarked
package io.paceline.dns.internal.records;

import org.jspecify.annotations.NullMarked;
