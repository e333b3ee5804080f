/**
 * A store process. It hosts the replicas of many regions, serves clients and other stores, and
 * executes PD's commands. {@link StoreNode} starts all components.
 */
@NullMarked
package io.quorate.store;

import org.jspecify.annotations.NullMarked;
