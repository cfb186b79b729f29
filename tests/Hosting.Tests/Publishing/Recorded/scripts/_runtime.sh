# <source runtime.sh>
