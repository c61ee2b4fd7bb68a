/**
 * The agent's options. Each is one annotated field, which configures a library's builder. Flags,
 * the environment, the YAML file, the help and {@code validate} all work from those fields.
 */
@NullMarked
package io.paceline.sidecar.options;

import org.jspecify.annotations.NullMarked;
