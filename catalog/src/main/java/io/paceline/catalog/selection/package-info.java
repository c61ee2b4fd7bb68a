/**
 * Client-side load balancing, with ejection of failing instances and retries. Start with {@link
 * io.paceline.catalog.selection.ServiceChooser}.
 */
@NullMarked
package io.paceline.catalog.selection;

import org.jspecify.annotations.NullMarked;
