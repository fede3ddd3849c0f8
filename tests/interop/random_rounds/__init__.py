"""Records rounds that are drawn from a seed, and judges kafscope by what really happened."""
