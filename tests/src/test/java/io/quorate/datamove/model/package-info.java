/** The model test: a real cluster and a plain model of the keyspace receive the same history. */
@NullMarked
package io.quorate.datamove.model;

import org.jspecify.annotations.NullMarked;
