/** Code shared by the gossip, DNS and HTTP servers. Not public API. */
@NullMarked
package io.paceline.catalog.internal.server;

import org.jspecify.annotations.NullMarked;
