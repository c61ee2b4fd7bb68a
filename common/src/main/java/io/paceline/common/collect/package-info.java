/**
 * Persistent collections: a change makes a new version that shares most of the old one. Not API.
 */
@NullMarked
package io.paceline.common.collect;

import org.jspecify.annotations.NullMarked;
