/** Queries upstream resolvers for service host names and for names outside our zones. */
@NullMarked
package io.paceline.dns.internal.resolve;

import org.jspecify.annotations.NullMarked;
