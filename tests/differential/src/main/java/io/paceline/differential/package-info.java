/** Sets up each client with and without Paceline, through public APIs only. */
@NullMarked
package io.paceline.differential;

import org.jspecify.annotations.NullMarked;
