// The inputs of a view: the cluster, and the responses that only some views need.

import { isTrouble, serviceKey } from './cluster.js';
import { distance } from './map.js';
import { problems } from './problems.js';

/** Returns a value that changes this often, for responses that can change without an event. */
const every = (seconds) => Math.floor(Date.now() / seconds / 1000);

export class Seen {
  #answers;

  /** @param isLive whether the agent responds. If not, nothing is requested */
  constructor(cluster, answers, isLive) {
    this.cluster = cluster;
    this.#answers = answers;
    this.isLive = isLive;
    this.services = cluster.serviceList();
    this.members = cluster.members;
    this.history = cluster.history();
    this.overview = cluster.overview;
    this.problems = problems(this);
  }

  /** Reads a response, again after each change of the members or of one of the `inputs`. */
  #read(path, ...inputs) {
    return this.#answers.read(path, this.isLive ? [this.cluster.memberVersion, ...inputs].join() : undefined);
  }

  /** The output of the agent's own checks changes without an event. */
  diagnosis(service, parameters) {
    const query = new URLSearchParams({ service, nowait: '', ...parameters });
    const { services, staleReason } = this.cluster;
    return this.#read(`/v1/paceline/diagnosis/?${query}`, services.get(serviceKey(service))?.version, staleReason, every(10));
  }

  instances(parameters) {
    return this.#read(`/v1/paceline/instances?${new URLSearchParams(parameters)}`, this.cluster.version, every(10));
  }

  /** The members, and the nodes that are no members, with their instance counts and failing checks. */
  hosts() {
    const { answer, failure } = this.#read('/v1/paceline/hosts', this.cluster.overviewVersion, every(5));
    const nodes = new Map((failure ? [] : (answer ?? [])).map((host) => [host.Name, host]));
    const members = new Set(this.members.map(({ name }) => name));
    const others = [...nodes.values()]
      .filter(({ Name }) => !members.has(Name))
      .map(({ Name, Address }) => ({ name: Name, status: 'no member', address: Address, tags: {} }));
    const needsAttention = (host) => isTrouble(host) || host.checks.length > 0;
    return [...this.members, ...others]
      .map((host) => ({ ...host, instances: nodes.get(host.name)?.Instances, checks: nodes.get(host.name)?.Checks ?? [] }))
      .sort((a, b) => needsAttention(b) - needsAttention(a));
  }

  suspicions(member) {
    const isListed = this.members.some(({ name }) => name === member);
    return (isListed && this.#read(`/v1/paceline/why/${encodeURIComponent(member)}`, every(15)).answer) || [];
  }

  coordinates() {
    // The request would wait for the catalog.
    const { answer = [] } = this.cluster.isLoaded ? this.#read('/v1/paceline/coordinates', every(15)) : {};
    return new Map(answer.map(({ Node: name, Coord }) => [name, Coord]));
  }

  /** Returns a function from a member to the round trip between it and the agent, in seconds. */
  distances() {
    const all = this.coordinates();
    const own = all.get(this.cluster.node);
    return (name) => (own && all.has(name) && name !== this.cluster.node ? distance(own, all.get(name)) : undefined);
  }

  /** Returns why a member failed, if the agent reported a cause. */
  cause(member) {
    return this.overview.Failed.find(({ Node: name }) => name === member)?.Cause;
  }
}
