/** Thread management and task utilities. Not public API. */
@NullMarked
package io.paceline.common.concurrent;

import org.jspecify.annotations.NullMarked;
