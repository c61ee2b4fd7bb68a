/**
 * Queries upstream resolvers: for the host names that services are registered at, and for names
 * outside the zones.
 */
@NullMarked
package io.paceline.dns.resolve;

import org.jspecify.annotations.NullMarked;
