# <source agent.sh>
