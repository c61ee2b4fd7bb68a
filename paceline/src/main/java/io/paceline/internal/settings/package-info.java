/**
 * Declares and resolves member settings. Each setting is declared once, in {@link
 * io.paceline.internal.settings.Settings}. The Java builder, the agent and Spring collect values in
 * a {@link io.paceline.internal.settings.SettingValues}. {@link
 * io.paceline.internal.settings.ConfigResolver} then turns those values into the gossip, DNS and
 * Consul configurations.
 */
@NullMarked
package io.paceline.internal.settings;

import org.jspecify.annotations.NullMarked;
