/**
 * Sends the engines' requests to a working Consul server, and tells them how Consul is doing. It
 * opens no socket itself: a {@code ConsulDriver} does, so the same code runs in the simulation.
 *
 * <h2>Reading order</h2>
 *
 * <p>The first three steps follow every request.
 *
 * <ol>
 *   <li>{@code FailoverClient} is what the engines call. It sends a request to the selected server,
 *       and then to the others if {@code Failures} says that this is useful and safe.
 *   <li>{@code ServerList} has the servers, and remembers which have failed. {@code
 *       ServerAddressResolver} turns a host name into one server for each of its addresses.
 *   <li>{@code ServerMonitor} selects the server and probes it. Each probe yields a {@code
 *       LeaderContact}, and {@code ConsulStatus} sums them up.
 *   <li>{@code RecoveryPeriod} gives other processes time to register again after an outage.
 *   <li>{@code WatchScheduler} runs the blocking queries. It holds as many open as the {@code
 *       WatchBudget} allows, each for the {@code BlockingWait}, and polls the rest when {@code
 *       CatalogActivity} reports a change. {@code ChangeWatch} is a loop of such queries.
 *   <li>{@code DatacenterCheck} holds requests back until a server has confirmed the datacenter.
 * </ol>
 *
 * <p>The servers may also be Paceline agents. {@code ServerKind} lists how those differ.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.consul.internal.client;

import org.jspecify.annotations.NullMarked;
