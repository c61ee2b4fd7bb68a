/** What the servers for gossip, DNS and HTTP share. Not API. */
@NullMarked
package io.paceline.catalog.server;

import org.jspecify.annotations.NullMarked;
