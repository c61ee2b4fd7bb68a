/**
 * The settings of a member. {@link io.paceline.settings.Settings} declares each of them once. The
 * Java builder, the agent and Spring collect their values in a {@link
 * io.paceline.settings.SettingValues}, from which {@link io.paceline.settings.Resolver} derives the
 * configurations of gossip, DNS and Consul.
 */
@NullMarked
package io.paceline.settings;

import org.jspecify.annotations.NullMarked;
