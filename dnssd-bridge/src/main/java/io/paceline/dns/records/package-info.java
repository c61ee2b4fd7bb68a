/** The DNS names and records of a catalog's services (RFC 6763), for unicast and multicast. */
@NullMarked
package io.paceline.dns.records;

import org.jspecify.annotations.NullMarked;
