/**
 * Validates queries and fits responses into their size limit, with support for EDNS. dnsjava
 * decodes and encodes the messages.
 */
@NullMarked
package io.paceline.dns.internal.wire;

import org.jspecify.annotations.NullMarked;
