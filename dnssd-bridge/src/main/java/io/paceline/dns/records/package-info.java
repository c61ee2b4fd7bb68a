/** The DNS names and records of a catalog's services, and the sections of a response. */
@NullMarked
package io.paceline.dns.records;

import org.jspecify.annotations.NullMarked;
