/** The threads that the libraries own, and the tasks that run on them. Not public API. */
@NullMarked
package io.paceline.common.concurrent;

import org.jspecify.annotations.NullMarked;
