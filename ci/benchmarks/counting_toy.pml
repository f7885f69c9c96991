/* The counting toy of sim/explore/testing/counting_toy.hpp for Spin: 3 nodes, DOMAINS domains, at most
 * CRASHES crashes. Spin counts one state more, the one before the first step. ci/bench explore
 * measures both, one after the other. */
#ifndef DOMAINS
#define DOMAINS 3
#endif
#ifndef CRASHES
#define CRASHES 4
#endif
#define NOBODY 3

byte value[9];  /* 0 absent 1 defined 2 starting 3 running 4 stopping 5 leaving 6 arriving */
byte owner[3];
bool saved[3];
bool up[3];
byte crashes;

#define V(i, j) value[3 * (j) + (i)]
#define OWNS(i, j) (up[i] && owner[j] == i)
#define LOSE(i, j) V(i, j) = 0; if :: owner[j] == i -> owner[j] = NOBODY :: else fi

#define NODE(i) \
  :: d_step { !up[i] -> up[i] = true } \
  :: d_step { up[i] && crashes < CRASHES -> \
       up[i] = false; crashes++; LOSE(i, 0); LOSE(i, 1); LOSE(i, 2) }

#define PLACE(i, j) \
  :: d_step { up[i] && owner[j] == NOBODY -> owner[j] = i } \
  :: d_step { OWNS(i, j) && V(i, j) == 0 -> V(i, j) = 1 } \
  :: d_step { OWNS(i, j) && V(i, j) == 1 -> V(i, j) = 2 } \
  :: d_step { OWNS(i, j) && V(i, j) == 2 -> V(i, j) = 3; saved[j] = true } \
  :: d_step { up[i] && V(i, j) == 2 -> V(i, j) = 1 } \
  :: d_step { up[i] && V(i, j) == 3 -> V(i, j) = 4 } \
  :: d_step { up[i] && V(i, j) == 4 -> V(i, j) = 0; owner[j] = NOBODY } \
  :: d_step { up[i] && V(i, j) == 6 -> V(i, j) = 0 }

#define MOVE(i, k, j) \
  :: d_step { up[i] && up[k] && V(i, j) == 3 && V(k, j) == 0 && saved[j] -> \
       V(i, j) = 5; V(k, j) = 6 } \
  :: d_step { up[i] && up[k] && V(i, j) == 5 && V(k, j) == 6 -> \
       V(i, j) = 0; V(k, j) = 3; owner[j] = k } \
  :: d_step { up[i] && up[k] && V(i, j) == 5 && V(k, j) == 6 -> V(i, j) = 4; V(k, j) = 0 } \
  :: d_step { up[i] && !up[k] && V(i, j) == 5 -> V(i, j) = 4 }

#define DOMAIN(j) \
  PLACE(0, j) PLACE(1, j) PLACE(2, j) \
  MOVE(0, 1, j) MOVE(0, 2, j) MOVE(1, 0, j) MOVE(1, 2, j) MOVE(2, 0, j) MOVE(2, 1, j)

init {
  d_step {
    up[0] = true; up[1] = true; up[2] = true;
    owner[0] = NOBODY; owner[1] = NOBODY; owner[2] = NOBODY
  }
  do
  NODE(0) NODE(1) NODE(2)
  DOMAIN(0)
#if DOMAINS > 1
  DOMAIN(1)
#endif
#if DOMAINS > 2
  DOMAIN(2)
#endif
  od
}
